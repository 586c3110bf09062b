/**
 * Defines a transition of a simulated node: a batch of inputs to its Raft core, and the effects (such as messages
 * and disk writes) that the core returned for them.
 */
import type { Effects, Input } from '@raft-lab/node/core/effects.ts';
import type { Position } from '@raft-lab/node/core/entry.ts';
import type { NodeId, Term } from '@raft-lab/node/core/ids.ts';
import type { Message, Outgoing } from '@raft-lab/node/core/messages.ts';
import type { RaftStatus } from '@raft-lab/node/core/status.ts';
import type { ReportViolation } from '../../../../check/invariants/full-view/cluster-checker.ts';
import type { ShadowLog } from '../shadow-log.ts';

/** The state of a node before or after it processes a batch of inputs. */
export interface TransitionEnd {
  readonly status: RaftStatus;
  /**
   * The term in the node's latest disk write. It can be ahead of `status.term`, which changes only once that
   * write is durable.
   */
  readonly term: Term;
}

/** A received message, with the state of the node's log on arrival. */
export interface MessageArrival {
  readonly from: NodeId;
  readonly message: Message;
  /** The index and term of the last entry in the receiver's log. */
  readonly last: Position;
  /**
   * The term of the receiver's log entry at the index that the message refers to, such as `prevLogIndex`.
   * Undefined if the receiver has no entry there.
   */
  readonly localTerm: Term | undefined;
}

export interface Transition {
  readonly report: ReportViolation;
  readonly node: NodeId;
  /** The node's log, including the writes that resulted from `inputs`. */
  readonly log: ShadowLog;
  readonly before: TransitionEnd;
  readonly after: TransitionEnd;
  readonly inputs: readonly Input[];
  /** The message among `inputs`, if any. There is never more than one. */
  readonly arrival: MessageArrival | null;
  readonly effects: Effects;
  /**
   * All messages that resulted from `inputs`, including those that the node holds back until a disk write
   * completes.
   */
  readonly outgoing: readonly Outgoing[];
}

/** Returns whether the node was the leader of the same term before and after it processed the inputs. */
export function remainsLeader({ before, after }: Transition): boolean {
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

/**
 * Returns whether a message carries the index and term of its sender's last committed entry. The receiver may
 * advance its commit index to that entry, even if the message is from another term.
 */
export function carriesCommittedEntry({ kind }: Message): boolean {
  return kind === 'vote' || kind === 'vote-request';
}

export function changesConfiguration({ before, after }: Transition): boolean {
  return before.status.configIndex !== after.status.configIndex;
}

/** Returns whether a message is from a leader of `term` or of a later term. */
export function isFromLeader(message: Message, term: Term): boolean {
  const { kind } = message;
  return (kind === 'append' || kind === 'heartbeat' || kind === 'snapshot-chunk') && message.term >= term;
}
