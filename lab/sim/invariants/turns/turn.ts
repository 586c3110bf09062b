/** A turn of a simulated node: the inputs that its Raft core processed, and the effects that it returned for them. */
import type { Effects, Input } from '@raft-lab/node/core/effects.ts';
import type { Position } from '@raft-lab/node/core/entry.ts';
import type { NodeId, Term } from '@raft-lab/node/core/ids.ts';
import type { Message, Outgoing } from '@raft-lab/node/core/messages.ts';
import type { RaftStatus } from '@raft-lab/node/core/status.ts';
import type { ReportViolation } from '../../../check/invariants/full-view/cluster-checker.ts';
import type { ShadowLog } from '../shadow-log.ts';

/** The state of a node between two turns. */
export interface TurnEnd {
  readonly status: RaftStatus;
  /** The term in the node's latest disk write. `status.term` changes only when that write is persisted. */
  readonly term: Term;
}

/** A received message, with the state of the node's log on arrival. */
export interface Arrival {
  readonly from: NodeId;
  readonly message: Message;
  /** The last entry of the log. */
  readonly last: Position;
  /** The term of the node's entry at the index that the message refers to. Undefined if it has no such entry. */
  readonly localTerm: Term | undefined;
}

export interface Turn {
  readonly report: ReportViolation;
  readonly node: NodeId;
  /** The log after the effects of this turn. */
  readonly log: ShadowLog;
  readonly before: TurnEnd;
  readonly after: TurnEnd;
  readonly inputs: readonly Input[];
  /** A turn receives at most one message. */
  readonly arrival: Arrival | null;
  readonly effects: Effects;
  /** All messages that the turn produced, including those that are sent only after a disk write. */
  readonly outgoing: readonly Outgoing[];
}

/** Returns whether the node is the leader of the same term before and after the turn. */
export function remainsLeader({ before, after }: Turn): boolean {
  return before.status.role === 'leader' && after.status.role === 'leader' && before.term === after.term;
}

/** Returns the term of a message, or undefined for forwarded client requests, which are handled in any term. */
export function termOf(message: Message): Term | undefined {
  switch (message.kind) {
    case 'forward':
    case 'forward-refused':
    case 'read-index':
    case 'read-index-refused':
      return undefined;
    default:
      return message.term;
  }
}

/** Returns whether a message carries its sender's last committed entry, which is valid in any term. */
export function carriesCommittedEntry({ kind }: Message): boolean {
  return kind === 'vote' || kind === 'vote-request';
}

export function changesConfiguration({ before, after }: Turn): boolean {
  return before.status.configIndex !== after.status.configIndex;
}

/** Returns whether a message is from a leader of `term` or of a later term. */
export function isFromLeader(message: Message, term: Term): boolean {
  const { kind } = message;
  return (kind === 'append' || kind === 'heartbeat' || kind === 'snapshot-chunk') && message.term >= term;
}
