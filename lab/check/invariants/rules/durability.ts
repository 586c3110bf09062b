/**
 * Invariants of persistent state (Raft, figure 2). `elections.ts` checks for terms and votes lost in a
 * restart.
 */
import type { NodeId } from '../../../formats/history/history.ts';
import { listed } from '../../format.ts';
import type { Position } from '../term-log.ts';
import type { Violation } from '../violation.ts';
import { describeLoss, hasLostEntry, type CandidateLog, type ReportedLog } from './log-loss.ts';
import { describeEntry, describeLog, violated, type PartialPosition } from './violated.ts';

type LogAfterRestart =
  | CandidateLog
  | ReportedLog
  | { readonly kind: 'recovered-length'; readonly lastOnDisk: Position; readonly recoveredLastIndex: number }
  | {
      readonly kind: 'recovered-entry';
      readonly termOnDisk: number | undefined;
      readonly recovered: Position;
    };

export function checkLogSurvivesRestart(node: NodeId, facts: LogAfterRestart): Violation | undefined {
  const fail = (action: string): Violation => violated('log-remembered', node, action);
  switch (facts.kind) {
    case 'candidate-log':
      return facts.hasRestarted && hasLostEntry(facts) ? fail(describeLoss(facts)) : undefined;
    case 'status':
      if (facts.lastLogIndex >= facts.entry.index) return undefined;
      return fail(
        `acknowledged ${describeEntry(facts.entry)}, but reported lastLogIndex ${facts.lastLogIndex} after a restart`,
      );
    case 'recovered-length': {
      const { lastOnDisk, recoveredLastIndex: index } = facts;
      if (index >= lastOnDisk.index) return undefined;
      return fail(
        `had ${describeEntry(lastOnDisk)} on disk, but recovered ${describeLog({ index })} after a restart`,
      );
    }
    case 'recovered-entry': {
      const { termOnDisk: term, recovered } = facts;
      if (term === undefined || term === recovered.term) return undefined;
      return fail(
        `had ${describeEntry({ index: recovered.index, term })} on disk, but recovered an entry of term ${recovered.term} at that index after a restart`,
      );
    }
  }
}

type SentState =
  | { readonly kind: 'acknowledgement'; readonly index: number; readonly lastOnDisk: PartialPosition }
  | {
      readonly kind: 'vote';
      readonly term: number;
      readonly candidate: NodeId;
      readonly onDisk: { readonly term: number; readonly votedFor: NodeId | null };
    }
  /**
   * The node could only have won its election with a vote from one of `restartedVoters`. But after their
   * restarts, none of these voters had such a vote on disk.
   */
  | { readonly kind: 'lost-vote'; readonly term: number; readonly restartedVoters: readonly NodeId[] }
  /** The node sent a message that requires a completed disk write, although its disk was stalled. */
  | { readonly kind: 'stalled-disk'; readonly action: string };

export function checkPersistedBeforeSent(node: NodeId, facts: SentState): Violation | undefined {
  const fail = (action: string): Violation => violated('durable-before-said', node, action);
  switch (facts.kind) {
    case 'acknowledgement':
      if (facts.index <= facts.lastOnDisk.index) return undefined;
      return fail(`acknowledged entry ${facts.index} while it had ${describeLog(facts.lastOnDisk)} on disk`);
    case 'vote': {
      const { term, candidate, onDisk } = facts;
      if (onDisk.term > term || (onDisk.term === term && onDisk.votedFor === candidate)) return undefined;
      const vote = onDisk.votedFor === null ? 'no vote' : `a vote for ${onDisk.votedFor}`;
      return fail(
        `announced its vote for ${candidate} in term ${term} while its disk had term ${onDisk.term} and ${vote}`,
      );
    }
    case 'lost-vote':
      return fail(
        `became leader of term ${facts.term} with a vote that was never persisted: it can only have come from ${listed(facts.restartedVoters)}, which had no such vote after a restart`,
      );
    case 'stalled-disk':
      return fail(`${facts.action} while its disk was stalled`);
  }
}
