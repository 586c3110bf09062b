/** Renders the nodes in a ring, with the messages that are in flight between them. */
import { joined, markup, nothing, type Markup } from '../../support/escape.ts';
import { termColour } from './colours.ts';
import {
  clientId,
  describeRole,
  unknownTerm,
  type Moment,
  type NodeMoment,
  type NodeRole,
  type Transmission,
} from './moment.ts';

const width = 560;
const height = 470;
const centre = { x: width / 2, y: height / 2 + 4 };
const radius = 172;
const nodeRadius = 34;
/**
 * A message is shown this many pixels to the right of the line between two nodes, so that messages in
 * opposite directions do not overlap.
 */
const laneOffset = 7;
const ballotWidth = 9;
const rolesWithElectionTimer: ReadonlySet<NodeRole> = new Set(['follower', 'pre-candidate', 'candidate']);

interface Point {
  readonly x: number;
  readonly y: number;
}

/**
 * Renders the ring as SVG. For click handlers, each node has a `data-node` attribute and each link has a
 * `data-link` attribute.
 * @param client the lines of text for a client in the centre
 */
export function renderRing(moment: Moment, client?: readonly string[]): Markup {
  const { nodes, transmissions, atNs } = moment;
  const positions = new Map(nodes.map(({ id }, at) => [id, positionOf(at, nodes.length)]));
  if (client !== undefined) positions.set(clientId, centre);
  return joined([
    markup`<svg class="diagram" viewBox="0 0 ${width} ${height}" role="img" aria-label="nodes and messages in flight">`,
    ...linksOf(moment, positions),
    client === undefined ? nothing : renderClient(client),
    ...transmissions.flatMap((transmission) => dot(transmission, atNs, positions)),
    ...nodes.map((node) => renderNode(node, positions.get(node.id) ?? centre, atNs)),
    markup`</svg>`,
  ]);
}

function renderClient(lines: readonly string[]): Markup {
  const texts = lines.map((line, at) => markup`<text y="${16 * at - 8}">${line}</text>`);
  return markup`<g class="client" transform="translate(${centre.x} ${centre.y})">${texts}</g>`;
}

function positionOf(at: number, count: number): Point {
  const angle = (2 * Math.PI * at) / count - Math.PI / 2;
  return { x: centre.x + radius * Math.cos(angle), y: centre.y + radius * Math.sin(angle) };
}

function linksOf({ nodes, cuts }: Moment, positions: ReadonlyMap<string, Point>): Markup[] {
  return nodes.flatMap(({ id: first }, at) =>
    nodes.slice(at + 1).map(({ id: second }) => {
      const isCut = cuts.some(
        ({ from, to }) => (from === first && to === second) || (from === second && to === first),
      );
      const from = positions.get(first) ?? centre;
      const to = positions.get(second) ?? centre;
      const ends = markup`x1="${round(from.x)}" y1="${round(from.y)}" x2="${round(to.x)}" y2="${round(to.y)}"`;
      const name = `${first} ${second}`;
      return markup`<g class="link-hold" data-link="${name}"><line class="grip" ${ends}/><line class="link${isCut ? ' cut' : ''}" ${ends}/></g>`;
    }),
  );
}

function dot(
  { from, to, topic, says, sentNs, endNs }: Transmission,
  atNs: number,
  positions: ReadonlyMap<string, Point>,
): Markup[] {
  const begin = positions.get(from);
  const end = positions.get(to);
  if (begin === undefined || end === undefined) return [];
  const length = Math.hypot(end.x - begin.x, end.y - begin.y);
  const along = { x: (end.x - begin.x) / length, y: (end.y - begin.y) / length };
  // A message that a network fault is holding back has no arrival time yet, so it is shown near its sender.
  const share = endNs === undefined ? 0.06 : (atNs - sentNs) / Math.max(1, endNs - sentNs);
  const way = nodeRadius + share * (length - 2 * nodeRadius);
  const x = begin.x + along.x * way - along.y * laneOffset;
  const y = begin.y + along.y * way + along.x * laneOffset;
  const title = markup`<title>${`${from} → ${to}: ${says}`}</title>`;
  return [
    topic === 'entries' || topic === 'snapshot'
      ? markup`<rect class="${topic}" x="${round(x - 5)}" y="${round(y - 5)}" width="10" height="10" rx="2">${title}</rect>`
      : markup`<circle class="${topic}" cx="${round(x)}" cy="${round(y)}" r="${topic === 'heartbeat' ? 2.5 : 5}">${title}</circle>`,
  ];
}

function renderNode(node: NodeMoment, { x, y }: Point, atNs: number): Markup {
  const { id, state, role, term } = node;
  return joined([
    markup`<g class="node ${state} ${state === 'down' ? '' : role}" style="--term:${termColour(term)}" data-node="${id}" transform="translate(${round(x)} ${round(y)})">`,
    markup`<circle class="body" r="${nodeRadius}"/>`,
    electionTimer(node, atNs),
    ...ballots(node),
    markup`<text class="name" y="1">${id}</text>`,
    term === unknownTerm
      ? nothing
      : markup`<text class="name" style="font-size:11px;font-weight:500" y="16">term ${term}</text>`,
    markup`<text class="soft" y="${nodeRadius + 18}">${describeRole(node)}</text>`,
    markup`</g>`,
  ]);
}

/**
 * Renders the remaining election timeout as an arc. The node with the shortest arc starts the next election.
 */
function electionTimer({ state, role, timer }: NodeMoment, atNs: number): Markup {
  if (timer === undefined || state !== 'up' || !rolesWithElectionTimer.has(role)) return nothing;
  const left = Math.max(0, (timer.endNs - atNs) / timer.longestNs);
  return markup`<circle class="timer" r="${nodeRadius + 5}" pathLength="1" stroke-dasharray="${left.toFixed(3)} 1" transform="rotate(-90)"/>`;
}

/** Renders one dot per voter, filled if that voter voted for this node. */
function ballots({ voters, outgoing, votes = [] }: NodeMoment): Markup[] {
  if (votes.length === 0) return [];
  const all = [...new Set([...voters, ...outgoing])];
  return all.map(
    (voter, at) =>
      markup`<circle class="ballot${votes.includes(voter) ? ' given' : ''}" cx="${(at - (all.length - 1) / 2) * ballotWidth}" cy="-20" r="3.2"/>`,
  );
}

export function round(value: number): number {
  return Math.round(value * 10) / 10;
}
