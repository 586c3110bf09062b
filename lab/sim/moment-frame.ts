/** The state of a simulated cluster at one time, and how each event changes it. */
import type { Entry } from '@raft-lab/node/core/entry.ts';
import type { Message } from '@raft-lab/node/core/messages.ts';
import { decodeCommand } from '@raft-lab/node/registers/command.ts';
import {
  initialNode,
  type LinkCut,
  type LoggedEntry,
  type NodeMoment,
  type NodeRole,
  type Transmission,
} from '../explain/diagram/moment.ts';
import { describeEntry } from './describe-message.ts';
import type { WorldEvent } from './world/world-event.ts';

/** Nodes other than the reference node have their messages and states described for them. */
export type MomentEvent =
  | WorldEvent
  | ({ readonly kind: 'described' } & Pick<Transmission, 'id' | 'from' | 'to' | 'topic' | 'says'>)
  | { readonly kind: 'known'; readonly node: string; readonly fields: Partial<NodeMoment> };

interface NodeFrame extends NodeMoment {
  /** When the node last requested votes. */
  readonly voteRequestNs?: number;
  /** The pending disk writes. `last` is the last log index that will be durable once the write completes. */
  readonly writes: readonly { readonly sequence: number; readonly last: number }[];
}

/**
 * `NodeFrame` objects are immutable, so copying the map and the set is
 * enough to take a checkpoint.
 */
export interface Frame {
  readonly nodes: Map<string, NodeFrame>;
  /** Ids of the messages in flight. */
  readonly inFlightIds: Set<number>;
  cuts: readonly LinkCut[];
}

export function firstFrame(nodes: readonly string[]): Frame {
  return { nodes: new Map(nodes.map((id) => [id, initialFrame(id)])), inFlightIds: new Set(), cuts: [] };
}

function initialFrame(id: string): NodeFrame {
  return { ...initialNode(id), writes: [] };
}

export function copied({ nodes, inFlightIds, cuts }: Frame): Frame {
  return { nodes: new Map(nodes), inFlightIds: new Set(inFlightIds), cuts };
}

export function advance(frame: Frame, event: MomentEvent, atNs: number): void {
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
  const node = frame.nodes.get(id) ?? initialFrame(id);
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
