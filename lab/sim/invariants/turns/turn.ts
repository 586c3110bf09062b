/** One turn of a node as seen from outside: its inputs, and its effects. */
import type { Effects, Input } from '@raft-lab/node/core/effects.ts';
import type { Position } from '@raft-lab/node/core/entry.ts';
import type { NodeId, Term } from '@raft-lab/node/core/ids.ts';
import type { Message, Outgoing } from '@raft-lab/node/core/messages.ts';
import type { RaftStatus } from '@raft-lab/node/core/status.ts';
import type { BrokenRule } from '../../../check/invariants/breach.ts';
import type { ShadowLog } from '../shadow-log.ts';

/** How a node stands between two turns. */
export interface TurnEnd {
  readonly status: RaftStatus;
  /** The term that its disk was last asked to keep; the status has it when it is kept. */
  readonly term: Term;
}

/** A message, with the state of the node's log when it came. */
export interface Arrival {
  readonly from: NodeId;
  readonly message: Message;
  /** The last entry of the log. */
  readonly last: Position;
  /** The term of the entry at the place that the message names; undefined if the log has none there. */
  readonly held: Term | undefined;
}

export interface Turn {
  readonly report: (broken: BrokenRule | undefined) => void;
  readonly node: NodeId;
  /** With the effects of this turn. */
  readonly log: ShadowLog;
  readonly before: TurnEnd;
  readonly after: TurnEnd;
  readonly inputs: readonly Input[];
  /** The message that was taken in; a turn has one at most. */
  readonly arrival: Arrival | null;
  readonly effects: Effects;
  /** Every message that was made, whether it leaves at once or waits for the disk. */
  readonly made: readonly Outgoing[];
}

/** Whether the node leads when the turn is over, in the term in which it led before. */
export function leadsOn({ before, after }: Turn): boolean {
  return before.status.role === 'leader' && after.status.role === 'leader' && before.term === after.term;
}

/** The term of a message; undefined for services, which are done in any term. */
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

/** Whether a message tells the commit index of its sender, which holds in every term. */
export function tellsCommitted({ kind }: Message): boolean {
  return kind === 'vote' || kind === 'vote-request';
}

/** Whether the turn put another configuration in force. */
export function reconfigures({ before, after }: Turn): boolean {
  return before.status.configIndex !== after.status.configIndex;
}

/** Whether a message proves to a node in `term` that somebody leads. */
export function isFromLeader(message: Message, term: Term): boolean {
  const { kind } = message;
  return (kind === 'append' || kind === 'heartbeat' || kind === 'snapshot-chunk') && message.term >= term;
}
