/**
 * The evidence that a node has lost a log entry: its vote request. A rejected AppendEntries is no evidence,
 * because correct followers also reject requests that they could accept. The violated invariant depends on
 * whether the node has restarted, and on whether it was the leader.
 */
import { isUpToDate, type Position } from '../term-log.ts';
import { describeEntry, describeLog } from './violated.ts';

/**
 * A candidate's vote request shows the candidate's last log entry, `claimedLast`. An earlier message proves
 * that the candidate once had `storedEntry`.
 */
export interface CandidateLog {
  readonly kind: 'candidate-log';
  readonly claimedLast: Position;
  readonly storedEntry: Position;
  /** The term of the leader that replicated `storedEntry`. */
  readonly leaderTerm: number;
  /** Whether the candidate was that leader. */
  readonly wasLeader: boolean;
  /** Whether the candidate has restarted since it last showed that it had the entry. */
  readonly hasRestarted: boolean;
  /** Whether it has since accepted a request that ended where its log now ends. */
  readonly mayBeCut?: boolean;
}

/** A status of a node that has acknowledged `entry`. */
export interface ReportedLog {
  readonly kind: 'status';
  readonly entry: Position;
  readonly lastLogIndex: number;
}

export function hasLostEntry({ claimedLast, storedEntry }: CandidateLog): boolean {
  return !isUpToDate(claimedLast, storedEntry);
}

export function describeLoss(facts: CandidateLog): string {
  const when = facts.hasRestarted ? 'after a restart' : 'later';
  const entry = describeEntry(facts.storedEntry);
  const action = facts.wasLeader
    ? `${facts.hasRestarted ? 'committed' : 'sent'} ${entry} as`
    : `acknowledged ${entry} to`;
  const doubt =
    facts.hasRestarted && facts.mayBeCut === true
      ? '; either the restart lost the entry, or a shorter request truncated it afterwards'
      : '';
  return `${action} the leader of term ${facts.leaderTerm}, but ${when} requested votes with ${describeLog(facts.claimedLast)}${doubt}`;
}
