/**
 * Reconstructs the state of a simulated cluster at any time, by replaying events from the nearest earlier
 * checkpoint.
 */
import { firstIndex } from '../support/first-index.ts';
import type { Entry } from '@raft-lab/node/core/entry.ts';
import { decodeCommand } from '@raft-lab/node/registers/command.ts';
import type { Message } from '@raft-lab/node/core/messages.ts';
import {
  initialNode,
  type LinkCut,
  type LoggedEntry,
  type DiagramMark,
  type Moment,
  type NodeMoment,
  type NodeRole,
  type Transmission,
  type TimeWindow,
} from '../explain/diagram/moment.ts';
import { RoleSpans } from '../explain/diagram/role-spans.ts';
import { describeEntry, describeMessage } from './describe-message.ts';
import type { WorldEvent } from './world/world-event.ts';

/** Nodes other than the reference node have their messages and states described for them. */
export type MomentEvent =
  | WorldEvent
  | ({ readonly kind: 'described' } & Pick<Transmission, 'id' | 'from' | 'to' | 'topic' | 'says'>)
  | { readonly kind: 'known'; readonly node: string; readonly fields: Partial<NodeMoment> };

/** Number of events between two checkpoints. */
const checkpointInterval = 2_000;
/**
 * The longest that a message is assumed to be in flight. `between` omits messages that were sent more than
 * this long before the requested time range.
 */
const flightNsMax = 500e6;
/** How far in virtual time `next` and `previous` search for an event to step to. */
const lookAheadNs = 1e9;

interface NodeFrame extends NodeMoment {
  /** When the node last requested votes. */
  readonly voteRequestNs?: number;
  /** The pending disk writes. `last` is the last log index that will be durable once the write completes. */
  readonly writes: readonly { readonly sequence: number; readonly last: number }[];
}

/**
 * The state of the cluster at one time. `NodeFrame` objects are immutable, so copying the map and the set is
 * enough to take a checkpoint.
 */
interface Frame {
  readonly nodes: Map<string, NodeFrame>;
  /** Ids of the messages in flight. */
  readonly inFlightIds: Set<number>;
  cuts: readonly LinkCut[];
}

const copied = ({ nodes, inFlightIds, cuts }: Frame): Frame => ({
  nodes: new Map(nodes),
  inFlightIds: new Set(inFlightIds),
  cuts,
});

export class Moments {
  readonly #events: { readonly event: MomentEvent; readonly atNs: number }[] = [];
  readonly #present: Frame;
  /** Checkpoint `i` is the state of the cluster after the first `i * checkpointInterval` events. */
  readonly #checkpoints: Frame[] = [];
  /** All messages in the order of sending. The message with id `n` is at index `n - 1`. */
  readonly #transmissions: Transmission[] = [];
  readonly #roleSpans = new RoleSpans();
  readonly #marks: DiagramMark[] = [];
  readonly #stepsToHeartbeats: boolean;

  constructor(nodes: readonly string[], { stepsToHeartbeats = false } = {}) {
    this.#stepsToHeartbeats = stepsToHeartbeats;
    this.#present = {
      nodes: new Map(nodes.map((id) => [id, { ...initialNode(id), writes: [] }])),
      inFlightIds: new Set(),
      cuts: [],
    };
  }

  take(event: MomentEvent, atNs: number): void {
    if (event.kind === 'trace') return;
    if (this.#events.length % checkpointInterval === 0) this.#checkpoints.push(copied(this.#present));
    this.#events.push({ event, atNs });
    this.#follow(event, atNs);
    advance(this.#present, event, atNs);
    const changed = event.kind === 'sent' ? event.from : 'node' in event ? event.node : '';
    const node = this.#present.nodes.get(changed);
    if (node !== undefined) this.#roleSpans.take(node.id, node, atNs);
  }

  mark(mark: DiagramMark): void {
    this.#marks.push(mark);
  }

  get marks(): readonly DiagramMark[] {
    return this.#marks;
  }

  /** The time of the last event. */
  get endNs(): number {
    return this.#events.at(-1)?.atNs ?? 0;
  }

  at(atNs: number): Moment {
    const count = firstAfter(this.#events, atNs, (event) => event.atNs);
    const frame = count === this.#events.length ? this.#present : this.#frameBefore(count);
    return {
      atNs,
      nodes: [...frame.nodes.values()],
      transmissions: [...frame.inFlightIds].flatMap((id) => this.#transmissions[id - 1] ?? []),
      cuts: frame.cuts,
    };
  }

  /** Returns the message of a transmission. */
  messageOf({ id }: Transmission): Message | undefined {
    for (const { event } of this.#events) if (event.kind === 'sent' && event.id === id) return event.message;
    return undefined;
  }

  between(fromNs: number, toNs: number): TimeWindow {
    const first = firstAfter(this.#transmissions, fromNs - flightNsMax, ({ sentNs }) => sentNs);
    const last = firstAfter(this.#transmissions, toNs, ({ sentNs }) => sentNs);
    return {
      fromNs,
      toNs,
      nodes: [...this.#present.nodes.keys()],
      roleSpans: this.#roleSpans.between(fromNs, toNs),
      transmissions: this.#transmissions.slice(first, last).filter(({ endNs = Infinity }) => endNs > fromNs),
      marks: this.#marks.filter(({ atNs }) => atNs >= fromNs && atNs <= toNs),
    };
  }

  /**
   * Returns the time of the next event that is worth stepping to (see `#notableTimes`), or undefined if there
   * is none within a second.
   */
  next(atNs: number): number | undefined {
    const later = this.#notableTimes(atNs, atNs + lookAheadNs).filter((timeNs) => timeNs > atNs);
    return later.length === 0 ? undefined : Math.min(...later);
  }

  previous(atNs: number): number | undefined {
    const earlier = this.#notableTimes(atNs - lookAheadNs, atNs).filter((timeNs) => timeNs < atNs);
    return earlier.length === 0 ? undefined : Math.max(...earlier);
  }

  /**
   * Returns the times of the events that a user can step to: role changes, marked events such as violations,
   * and the sending and arrival of messages. Heartbeats count only with `stepsToHeartbeats`.
   */
  #notableTimes(fromNs: number, toNs: number): number[] {
    const { transmissions, roleSpans, marks } = this.between(fromNs, toNs);
    return [
      ...transmissions
        .filter(({ topic }) => this.#stepsToHeartbeats || topic !== 'heartbeat')
        .flatMap(({ sentNs, endNs, delivery }) =>
          delivery === 'under way' || endNs === undefined ? [sentNs] : [sentNs, endNs],
        ),
      ...roleSpans.map((standing) => standing.fromNs),
      ...marks.map((mark) => mark.atNs),
    ];
  }

  /** Returns the state of the cluster after the first `count` events. */
  #frameBefore(count: number): Frame {
    const from = Math.floor(count / checkpointInterval);
    const frame = copied(this.#checkpoints[from] ?? this.#present);
    for (const { event, atNs } of this.#events.slice(from * checkpointInterval, count))
      advance(frame, event, atNs);
    return frame;
  }

  #follow(event: MomentEvent, atNs: number): void {
    if (event.kind === 'sent' || event.kind === 'described') {
      const { id, from, to } = event;
      const { topic, says } = event.kind === 'sent' ? describeMessage(event.message) : event;
      const inFlight = { sentNs: atNs, endNs: undefined, delivery: 'under way' } as const;
      this.#transmissions[id - 1] = { id, from, to, topic, says, ...inFlight };
    } else if (event.kind === 'due') this.#updateTransmission(event.id, { endNs: event.atNs });
    else if (event.kind === 'arrived' || event.kind === 'delivered' || event.kind === 'lost')
      this.#updateTransmission(event.id, {
        endNs: atNs,
        delivery: event.kind === 'lost' ? 'lost' : 'arrived',
      });
    else if (event.kind === 'violation') this.mark({ node: event.node, atNs, kind: 'rule' });
  }

  #updateTransmission(id: number, change: Partial<Transmission>): void {
    const passage = this.#transmissions[id - 1];
    if (passage !== undefined) this.#transmissions[id - 1] = { ...passage, ...change };
  }
}

function advance(frame: Frame, event: MomentEvent, atNs: number): void {
  switch (event.kind) {
    case 'sent':
      frame.inFlightIds.add(event.id);
      change(frame, event.from, (node) => onVoteRequest(node, event.message, atNs));
      return;
    case 'arrived':
      frame.inFlightIds.delete(event.id);
      change(frame, event.to, (node) => onVote(node, event.from, event.message));
      return;
    case 'described':
      frame.inFlightIds.add(event.id);
      return;
    case 'known':
      change(frame, event.node, () => event.fields);
      return;
    case 'delivered':
    case 'lost':
      frame.inFlightIds.delete(event.id);
      return;
    case 'cut':
      frame.cuts = event.flows;
      return;
    case 'due':
    case 'sent-line':
    case 'printed':
    case 'inspected':
    case 'trace':
    case 'violation':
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
  const node = frame.nodes.get(id) ?? { ...initialNode(id), writes: [] };
  const changed = changeOfNode(node);
  if (changed !== undefined) frame.nodes.set(id, { ...node, ...changed });
}

/**
 * Starts a new vote tally when a node requests votes or pre-votes. A candidate sends its requests to all
 * peers at the same timestamp, so further requests with that timestamp do not reset the tally.
 */
function onVoteRequest(
  { id, role, voteRequestNs }: NodeFrame,
  message: Message,
  atNs: number,
): Partial<NodeFrame> | undefined {
  if (message.kind !== 'vote-request' || !isCampaign(role) || voteRequestNs === atNs) return undefined;
  return { role: message.pre ? 'pre-candidate' : 'candidate', votes: [id], voteRequestNs: atNs };
}

/** Adds a granted vote to the candidate's tally, if it belongs to the current election. */
function onVote(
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
        entries: entries.map(logged),
        lastIndex: last,
        flushedIndex: last,
        writes: [],
        term: hardState.term,
        votedFor: hardState.votedFor,
        registers: new Map(),
        role: 'follower',
        snapshotIndex: base.index,
        commitIndex: base.index,
      };
    }
    case 'status': {
      const { term, leader, commitIndex, snapshotIndex, voters, outgoing } = event.status;
      const role =
        event.status.role === 'candidate' && node.role !== 'candidate' ? 'pre-candidate' : event.status.role;
      const isDecided = !isCampaign(role) && (role !== 'leader' || commitIndex > node.commitIndex);
      const entries = node.entries.filter(({ index }) => index > snapshotIndex);
      return {
        role,
        term,
        leader,
        commitIndex,
        snapshotIndex,
        voters,
        outgoing,
        entries,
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
        entries: all,
        lastIndex: last,
        writes: [...node.writes, { sequence, last }],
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
  return { index: entry.index, term: entry.term, says: describeEntry(entry), values: valuesOf(entry) };
}

function valuesOf({ payload }: Entry): readonly string[] {
  if (payload.kind === 'configuration') return payload.configuration.voters;
  const operation = payload.kind === 'command' ? decodeCommand(payload.command).operation : undefined;
  return operation?.kind === 'write' ? [operation.value] : [];
}

/** Returns the index of the first item after `atNs`, by binary search. The items must be sorted by time. */
function firstAfter<T>(sorted: readonly T[], atNs: number, timeOf: (item: T) => number): number {
  return firstIndex(sorted, (item) => timeOf(item) > atNs);
}
