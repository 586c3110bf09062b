/** Renders a space-time diagram: one lane per node, and one arrow per message from sender to receiver. */
import { joined, markup, type Markup } from '../../support/escape.ts';
import { termColour } from './colours.ts';
import {
  describeRole,
  unknownTerm,
  type DiagramMark,
  type Transmission,
  type RoleSpan,
  type TimeWindow,
  type MessageCategory,
} from './moment.ts';
import { round } from './ring.ts';

const width = 760;
const top = 22;
const layouts = {
  toScale: { left: 34, firstLane: top, laneHeight: 52, nameX: 14 },
  compact: { left: 34, firstLane: top, laneHeight: 28, nameX: 14 },
  orderOnly: { left: 46, firstLane: 0, laneHeight: 29, nameX: 20 },
};
/** The approximate number of labelled grid lines. */
const gridLines = 6;
const stepsMs = [1, 2, 5, 10, 20, 50, 100, 200, 500, 1_000, 2_000, 5_000, 10_000];

/**
 * @param nowNs the current time, which is marked by a vertical line
 * @param isCompact whether the lanes are close together, which leaves no room for captions
 */
export function renderSpaceTime(timeWindow: TimeWindow, nowNs?: number, isCompact = false): Markup {
  const { fromNs, toNs, nodes, roleSpans, transmissions, marks, isOrderOnly = false } = timeWindow;
  const { left, firstLane, laneHeight, nameX } =
    layouts[isOrderOnly ? 'orderOnly' : isCompact ? 'compact' : 'toScale'];
  const period = isOrderOnly ? '' : ` from ${inMs(fromNs)} to ${inMs(toNs)}`;
  const height = firstLane + nodes.length * laneHeight;
  const x = (atNs: number): number =>
    round(left + ((clamped(atNs, timeWindow) - fromNs) / Math.max(1, toNs - fromNs)) * (width - left - 8));
  const y = (node: string): number => firstLane + (nodes.indexOf(node) + 0.5) * laneHeight;
  const hasLane = (node: string): boolean => nodes.includes(node);
  return joined([
    markup`<svg class="diagram" viewBox="0 0 ${width} ${height}" role="img" aria-label="messages between the nodes${period}">`,
    ...(isOrderOnly ? [] : grid(timeWindow, x, height)),
    ...nodes.map(
      (node) =>
        markup`<text x="${nameX}" y="${y(node) + 4}">${node}</text><text class="end-label" x="${width - 14}" y="${y(node) - 8}">${node}</text>`,
    ),
    ...roleSpans.filter(({ node }) => hasLane(node)).map((span) => lane(span, x, y)),
    ...transmissions
      .filter(({ from, to }) => hasLane(from) && hasLane(to))
      .flatMap((transmission) => arrow(transmission, toNs, x, y)),
    ...roleSpans.flatMap((span) => renderCaption(span, span.node === nodes.at(-1), x, y)),
    ...transmissions.flatMap((transmission) => renderNumber(transmission, x, y, laneHeight)),
    ...marks.filter(({ node }) => hasLane(node)).map((mark) => renderMark(mark, x, y)),
    nowNs === undefined
      ? ''
      : markup`<line class="now" x1="${x(nowNs)}" x2="${x(nowNs)}" y1="${top - 6}" y2="${height}"/>`,
    markup`</svg>`,
  ]);
}

type Across = (atNs: number) => number;
type Down = (node: string) => number;

function clamped(atNs: number, { fromNs, toNs }: TimeWindow): number {
  return Math.min(toNs, Math.max(fromNs, atNs));
}

function grid({ fromNs, toNs }: TimeWindow, x: Across, height: number): Markup[] {
  const wanted = (toNs - fromNs) / gridLines / 1e6;
  const stepNs = (stepsMs.find((step) => step >= wanted) ?? 60_000) * 1e6;
  const lines: Markup[] = [];
  for (let atNs = Math.ceil(fromNs / stepNs) * stepNs; atNs <= toNs; atNs += stepNs) {
    lines.push(
      markup`<line x1="${x(atNs)}" x2="${x(atNs)}" y1="${top - 4}" y2="${height}" stroke="var(--grid)"/>`,
      markup`<text class="soft" style="font-size:10px" x="${Math.min(x(atNs), width - 20)}" y="12">${inMs(atNs)}</text>`,
    );
  }
  return lines;
}

function lane({ node, fromNs, toNs, state, role, term }: RoleSpan, x: Across, y: Down): Markup {
  const style = state === 'down' || state === 'starting' ? 'down' : `${state} ${role}`;
  return markup`<line class="lane ${style}" style="--term:${term === unknownTerm ? 'var(--line)' : termColour(term)}" x1="${x(fromNs)}" x2="${x(toNs)}" y1="${y(node)}" y2="${y(node)}"><title>${node}: ${describeRole({ state, role })}${term === unknownTerm ? '' : `, term ${term}`}</title></line>`;
}

function arrow(transmission: Transmission, toNs: number, x: Across, y: Down): Markup[] {
  const { from, to, topic, says, sentNs, endNs = toNs, delivery } = transmission;
  const begin = { x: x(sentNs), y: y(from) };
  // The arrow of a lost message stops halfway.
  const isLost = delivery === 'lost';
  const part = isLost ? 0.5 : endNs > toNs ? (toNs - sentNs) / (endNs - sentNs) : 1;
  const end = { x: x(Math.min(endNs, toNs)), y: begin.y + (y(to) - begin.y) * part };
  const line = markup`<line class="${topic}${isLost ? ' lost' : ''}" stroke-width="${topic === 'heartbeat' ? 0.6 : 1.6}" x1="${begin.x}" y1="${begin.y}" x2="${end.x}" y2="${round(end.y)}"><title>${`${from} → ${to}: ${says}${isLost ? ' (lost)' : ''}`}</title></line>`;
  const hasArrived = delivery === 'arrived' && endNs <= toNs;
  if (topic === 'heartbeat' || (!hasArrived && !isLost)) return [line];
  const tip = isLost
    ? markup`<text style="fill:var(--failed)" x="${end.x}" y="${round(end.y) + 4}">×</text>`
    : markup`<circle class="${topic}" cx="${end.x}" cy="${end.y}" r="2.6"/>`;
  return [line, tip];
}

function renderCaption({ node, fromNs, caption }: RoleSpan, isBelow: boolean, x: Across, y: Down): Markup[] {
  if (caption === undefined) return [];
  return [
    markup`<text class="caption" x="${x(fromNs) + 2}" y="${y(node) + (isBelow ? 17 : -9)}">${caption}</text>`,
  ];
}

/** Puts the number on the arrow, in the last gap between two lanes that the arrow spans. */
function renderNumber(
  { from, to, topic, sentNs, endNs, number }: Transmission,
  x: Across,
  y: Down,
  laneHeight: number,
): Markup[] {
  if (number === undefined || endNs === undefined) return [];
  const down = Math.max(y(from), y(to)) - laneHeight * 0.58;
  const part = (down - y(from)) / (y(to) - y(from));
  return [renderBadge(number, topic, x(sentNs + part * (endNs - sentNs)), round(down))];
}

export function renderBadge(number: number, topic: MessageCategory, x: number, y: number): Markup {
  return markup`<circle class="${topic}" cx="${x}" cy="${y}" r="8"/><text class="badge"${number < 100 ? '' : markup` style="font-size:7.5px"`} x="${x}" y="${y + (number < 100 ? 4 : 3)}">${number}</text>`;
}

function renderMark({ node, atNs, kind }: DiagramMark, x: Across, y: Down): Markup {
  const at = { x: x(atNs), y: y(node) };
  const title = kind === 'rule' ? 'Raft rule violated' : 'linearizability violated';
  return markup`<path class="mark" d="M${at.x} ${at.y - 7}l6 11h-12z"><title>${title}</title></path>`;
}

function inMs(atNs: number): string {
  const ms = Math.round(atNs / 1e6);
  return ms < 1_000 ? `${ms} ms` : `${ms / 1_000} s`;
}
