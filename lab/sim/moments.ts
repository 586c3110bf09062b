/** Every moment of a simulated cluster, rebuilt from the events after the nearest stored one. */
import type { Entry } from '@raft-lab/node/core/entry.ts';
import type { Message } from '@raft-lab/node/core/messages.ts';
import {
  unheard,
  type LinkCut,
  type LoggedEntry,
  type Mark,
  type Moment,
  type NodeMoment,
  type NodeRole,
  type Passage,
  type Stretch,
} from '../results/diagram/moment.ts';
import { Standings } from '../results/diagram/standings.ts';
import { entryInWords, messageInWords } from './in-words.ts';
import type { WorldEvent } from './world/world-event.ts';

/** Store the whole state again after this many events. */
const storedEvery = 2_000;
/** A message is not drawn in a stretch that begins this long after it was sent. */
const longestPassageNs = 500e6;
/** A step looks this far ahead for an interesting event. */
const lookAheadNs = 1e9;

interface NodeFrame extends NodeMoment {
  /** When it last asked for votes. */
  readonly askedNs?: number;
  /** For each write that is on its way to the disk, the end of the log after it. */
  readonly writes: readonly { readonly sequence: number; readonly last: number }[];
}

/** Nodes are replaced and never changed, so that a copy of the maps is a copy of all. */
interface Frame {
  readonly nodes: Map<string, NodeFrame>;
  /** Messages, by id. */
  readonly underWay: Set<number>;
  cuts: readonly LinkCut[];
}

const copied = ({ nodes, underWay, cuts }: Frame): Frame => ({
  nodes: new Map(nodes),
  underWay: new Set(underWay),
  cuts,
});

export class Moments {
  readonly #events: { readonly event: WorldEvent; readonly atNs: number }[] = [];
  readonly #present: Frame;
  /** The frame before each event whose number is a multiple of `storedEvery`. */
  readonly #stored: Frame[] = [];
  /** In the order in which they left; an id counts from one. */
  readonly #passages: Passage[] = [];
  readonly #standings = new Standings();
  readonly #marks: Mark[] = [];

  constructor(nodes: readonly string[]) {
    this.#present = {
      nodes: new Map(nodes.map((id) => [id, { ...unheard(id), writes: [] }])),
      underWay: new Set(),
      cuts: [],
    };
  }

  take(event: WorldEvent, atNs: number): void {
    if (event.kind === 'told') return;
    if (this.#events.length % storedEvery === 0) this.#stored.push(copied(this.#present));
    this.#events.push({ event, atNs });
    this.#follow(event, atNs);
    advance(this.#present, event, atNs);
    const changed = event.kind === 'sent' ? event.from : 'node' in event ? event.node : '';
    const node = this.#present.nodes.get(changed);
    if (node !== undefined) this.#standings.take(node.id, node, atNs);
  }

  mark(mark: Mark): void {
    this.#marks.push(mark);
  }

  get marks(): readonly Mark[] {
    return this.#marks;
  }

  /** The time of the last event. */
  get endNs(): number {
    return this.#events.at(-1)?.atNs ?? 0;
  }

  at(atNs: number): Moment {
    const count = firstAfter(this.#events, atNs, (one) => one.atNs);
    const frame = count === this.#events.length ? this.#present : this.#frameBefore(count);
    return {
      atNs,
      nodes: [...frame.nodes.values()],
      passages: [...frame.underWay].flatMap((id) => this.#passages[id - 1] ?? []),
      cuts: frame.cuts,
    };
  }

  between(fromNs: number, toNs: number): Stretch {
    const first = firstAfter(this.#passages, fromNs - longestPassageNs, ({ sentNs }) => sentNs);
    const last = firstAfter(this.#passages, toNs, ({ sentNs }) => sentNs);
    return {
      fromNs,
      toNs,
      nodes: [...this.#present.nodes.keys()],
      standings: this.#standings.between(fromNs, toNs),
      passages: this.#passages.slice(first, last).filter(({ endNs = Infinity }) => endNs > fromNs),
      marks: this.#marks.filter(({ atNs }) => atNs >= fromNs && atNs <= toNs),
    };
  }

  /** The time of the next interesting event; undefined if there is none within a second. */
  next(atNs: number): number | undefined {
    const later = this.#turns(atNs, atNs + lookAheadNs).filter((one) => one > atNs);
    return later.length === 0 ? undefined : Math.min(...later);
  }

  previous(atNs: number): number | undefined {
    const earlier = this.#turns(atNs - lookAheadNs, atNs).filter((one) => one < atNs);
    return earlier.length === 0 ? undefined : Math.max(...earlier);
  }

  /** When messages left and arrived, heartbeats apart, and when a node changed its role. */
  #turns(fromNs: number, toNs: number): number[] {
    const { passages, standings, marks } = this.between(fromNs, toNs);
    return [
      ...passages
        .filter(({ topic }) => topic !== 'heartbeat')
        .flatMap(({ sentNs, endNs, fate }) =>
          fate === 'under way' || endNs === undefined ? [sentNs] : [sentNs, endNs],
        ),
      ...standings.map((standing) => standing.fromNs),
      ...marks.map((mark) => mark.atNs),
    ];
  }

  /** The frame after `count` events. */
  #frameBefore(count: number): Frame {
    const from = Math.floor(count / storedEvery);
    const frame = copied(this.#stored[from] ?? this.#present);
    for (const { event, atNs } of this.#events.slice(from * storedEvery, count)) advance(frame, event, atNs);
    return frame;
  }

  #follow(event: WorldEvent, atNs: number): void {
    if (event.kind === 'sent') {
      const { id, from, to, message } = event;
      const fate = { sentNs: atNs, endNs: undefined, fate: 'under way' } as const;
      this.#passages[id - 1] = { id, from, to, ...messageInWords(message), ...fate };
    } else if (event.kind === 'due') this.#fares(event.id, { endNs: event.atNs });
    else if (event.kind === 'arrived' || event.kind === 'lost')
      this.#fares(event.id, { endNs: atNs, fate: event.kind });
    else if (event.kind === 'law-broken') this.mark({ node: event.node, atNs, kind: 'rule' });
  }

  #fares(id: number, change: Partial<Passage>): void {
    const passage = this.#passages[id - 1];
    if (passage !== undefined) this.#passages[id - 1] = { ...passage, ...change };
  }
}

function advance(frame: Frame, event: WorldEvent, atNs: number): void {
  switch (event.kind) {
    case 'sent':
      frame.underWay.add(event.id);
      change(frame, event.from, (node) => campaigning(node, event.message, atNs));
      return;
    case 'arrived':
      frame.underWay.delete(event.id);
      change(frame, event.to, (node) => elected(node, event.from, event.message));
      return;
    case 'lost':
      frame.underWay.delete(event.id);
      return;
    case 'cut':
      frame.cuts = event.flows;
      return;
    case 'due':
    case 'told':
    case 'law-broken':
      return;
    default:
      change(frame, event.node, (node) => changeOf(node, event, atNs));
  }
}

function change(
  frame: Frame,
  id: string,
  changeOfNode: (node: NodeFrame) => Partial<NodeFrame> | undefined,
): void {
  const node = frame.nodes.get(id) ?? { ...unheard(id), writes: [] };
  const changed = changeOfNode(node);
  if (changed !== undefined) frame.nodes.set(id, { ...node, ...changed });
}

/** A node that asks for votes or pre-votes is a candidate. The requests of one election leave together. */
function campaigning(
  { id, role, askedNs }: NodeFrame,
  message: Message,
  atNs: number,
): Partial<NodeFrame> | undefined {
  if (message.kind !== 'vote-request' || !isCampaign(role) || askedNs === atNs) return undefined;
  return { role: message.pre ? 'pre-candidate' : 'candidate', votes: [id], askedNs: atNs };
}

/** A vote arrives: it counts in the term for which it was asked. */
function elected(
  { role, term, votes = [] }: NodeFrame,
  from: string,
  message: Message,
): Partial<NodeFrame> | undefined {
  if (message.kind !== 'vote' || !message.granted || !isCampaign(role)) return undefined;
  const campaignTerm = role === 'pre-candidate' ? term + 1 : term;
  const counts =
    message.pre === (role === 'pre-candidate') && message.term === campaignTerm && !votes.includes(from);
  return counts ? { votes: [...votes, from] } : undefined;
}

function isCampaign(role: NodeRole): boolean {
  return role === 'candidate' || role === 'pre-candidate';
}

type NodeEvent = Extract<
  WorldEvent,
  { readonly kind: 'state' | 'recovered' | 'status' | 'timer' | 'wrote' | 'flushed' | 'applied' }
>;

function changeOf(node: NodeFrame, event: NodeEvent, atNs: number): Partial<NodeFrame> {
  switch (event.kind) {
    case 'state':
      return { state: event.state };
    case 'recovered': {
      const { base, entries, hardState } = event.recovered;
      const last = entries.at(-1)?.index ?? base.index;
      return {
        ...{ entries: entries.map(logged), lastIndex: last, flushedIndex: last, writes: [] },
        ...{ term: hardState.term, votedFor: hardState.votedFor, registers: new Map(), role: 'follower' },
        ...{ snapshotIndex: base.index, commitIndex: base.index },
      };
    }
    case 'status': {
      const { term, leader, commitIndex, snapshotIndex, voters, outgoing } = event.status;
      const role =
        event.status.role === 'candidate' && node.role !== 'candidate' ? 'pre-candidate' : event.status.role;
      const isDecided = !isCampaign(role) && (role !== 'leader' || commitIndex > node.commitIndex);
      const entries = node.entries.filter(({ index }) => index > snapshotIndex);
      return {
        ...{ role, term, leader, commitIndex, snapshotIndex, voters, outgoing, entries },
        ...(isDecided ? { votes: [] } : {}),
      };
    }
    case 'timer':
      return { timer: { endNs: atNs + event.timeoutNs, longestNs: event.timeoutNsMax } };
    case 'wrote': {
      const { sequence, base, truncateFrom, entries, hardState } = event.write;
      const from = Math.min(truncateFrom ?? Infinity, entries[0]?.index ?? Infinity);
      const kept = node.entries.filter(({ index }) => index < from);
      const all =
        entries.length === 0 && truncateFrom === null ? node.entries : [...kept, ...entries.map(logged)];
      const last = Math.max(all.at(-1)?.index ?? 0, base?.position.index ?? 0, node.snapshotIndex);
      return {
        ...{ entries: all, lastIndex: last, writes: [...node.writes, { sequence, last }] },
        flushedIndex: Math.min(node.flushedIndex, from - 1),
        ...(hardState === null ? {} : { votedFor: hardState.votedFor }),
      };
    }
    case 'flushed': {
      const done = node.writes.findLast(({ sequence }) => sequence <= event.sequence);
      const writes = node.writes.filter(({ sequence }) => sequence > event.sequence);
      return { writes, flushedIndex: Math.min(done?.last ?? node.flushedIndex, node.lastIndex) };
    }
    case 'applied': {
      if (event.values.length === 0) return {};
      const registers = new Map(node.registers);
      for (const [key, value] of event.values) {
        if (value === null) registers.delete(key);
        else registers.set(key, value);
      }
      return { registers };
    }
  }
}

function logged(entry: Entry): LoggedEntry {
  return { index: entry.index, term: entry.term, says: entryInWords(entry) };
}

/** The number of items, sorted by time, up to a time. */
function firstAfter<T>(sorted: readonly T[], atNs: number, timeOf: (item: T) => number): number {
  let [low, high] = [0, sorted.length];
  while (low < high) {
    const middle = (low + high) >> 1;
    const item = sorted[middle];
    if (item !== undefined && timeOf(item) <= atNs) low = middle + 1;
    else high = middle;
  }
  return low;
}
