/** Compares the logs and commit indexes in the traces of all nodes (Raft §5.3, §5.4). */
import type { CommitRule } from '../../../formats/history/configurations.ts';
import type { NodeId } from '../../../formats/history/history.ts';
import {
  checkCommitInOwnTerm,
  checkCommitQuorum,
  checkCommittedEntryKept,
  checkFollowerCommit,
  checkLeaderCompleteness,
} from '../rules/commits.ts';
import {
  checkAcknowledgedEntry,
  checkAppendConsistency,
  checkEntryKeepsTerm,
  checkLogMatching,
  checkStaleTermIgnored,
  type FollowerEntry,
} from '../rules/replication.ts';
import type { Violation } from '../violation.ts';
import type { ReportTraceViolation } from './report.ts';
import type { LogMark, TracedCluster, TracedLeadership, TracedPosition } from './traced-cluster.ts';

export function checkReplication(
  cluster: TracedCluster,
  commitRule: CommitRule,
  report: ReportTraceViolation,
): void {
  checkEntries(cluster, report);
  for (const overwrite of cluster.overwrites)
    compareWithLeader(
      overwrite,
      cluster,
      report,
      (node, facts) =>
        checkEntryKeepsTerm(node, { kind: 'received', ...facts }) ??
        checkStaleTermIgnored(node, { kind: 'overwrite', ...facts }),
    );
  for (const mark of cluster.acknowledgements)
    compareWithLeader(mark, cluster, report, checkAcknowledgedEntry);
  const highest = highestCommitsByTerm(cluster.commits);
  for (const mark of cluster.commits) {
    const { inEarlierTerms, byLeaders } = highest.get(mark.term) ?? nothingCommitted;
    if (mark.isLeader) checkCommitOfLeader(mark, inEarlierTerms, cluster, commitRule, report);
    else checkCommitOfFollower(mark, byLeaders, cluster, report);
  }
  for (const leadership of cluster.leaderships) checkLogOfLeader(leadership, cluster, report);
}

/**
 * The highest commit indexes as seen from one term, or -1 if nothing is committed.
 * - `inEarlierTerms`: the highest commit index of any node in an earlier term.
 * - `byLeaders`: the highest commit index of any leader in this or an earlier term.
 */
const nothingCommitted = { inEarlierTerms: -1, byLeaders: -1 };

function highestCommitsByTerm(commits: readonly LogMark[]): ReadonlyMap<number, typeof nothingCommitted> {
  const highest = new Map<number, typeof nothingCommitted>();
  let { inEarlierTerms, byLeaders } = nothingCommitted;
  for (const [term, marks] of [...Map.groupBy(commits, (mark) => mark.term)].toSorted(([a], [b]) => a - b)) {
    for (const { index, isLeader } of marks) if (isLeader) byLeaders = Math.max(byLeaders, index);
    highest.set(term, { inEarlierTerms, byLeaders });
    for (const { index } of marks) inEarlierTerms = Math.max(inEarlierTerms, index);
  }
  return highest;
}

function checkEntries(cluster: TracedCluster, report: ReportTraceViolation): void {
  for (const [first, copy] of cluster.copies) {
    const { entry } = copy;
    // If one of the two nodes is the leader that created the entry, its version counts as the original.
    const [original, suspect] =
      copy.node === cluster.leaderOf(entry.term)?.node ? [copy, first] : [first, copy];
    const isSameCommand = original.command === suspect.command;
    const violation =
      checkLogMatching(original.node, { kind: 'shared-entry', entry, other: suspect.node, isSameCommand }) ??
      checkAppendConsistency(suspect.node, {
        kind: 'predecessors',
        entry,
        previousTerm: suspect.previousTerm,
        other: original.node,
        otherPreviousTerm: original.previousTerm,
      });
    report(violation, { term: Math.min(first.term, copy.term) }, [original, suspect]);
  }
  for (const [first, other] of cluster.divergentApplies) {
    const facts = { kind: 'applied', index: first.index, other: other.node, isSameEntry: false } as const;
    report(checkCommittedEntryKept(first.node, facts), { term: Math.max(first.term, other.term) }, [
      first,
      other,
    ]);
  }
}

/**
 * Uses `check` to compare a follower's entry with the leader's entry at the same index. Does nothing unless
 * the traces show the terms of both entries.
 */
function compareWithLeader(
  position: TracedPosition,
  cluster: TracedCluster,
  report: ReportTraceViolation,
  check: (node: NodeId, facts: FollowerEntry) => Violation | undefined,
): void {
  const { node, term, index, entryTerm } = position;
  const leader = cluster.leaderOf(term);
  if (leader === undefined || entryTerm === undefined) return;
  // After its election, a leader appends only entries of its own term.
  const leaderEntryTerm = index > leader.log.lastIndex ? term : leader.log.termAt(index);
  if (leaderEntryTerm === undefined) return;
  const facts = { term, entry: { index, term: entryTerm }, leader: leader.node, leaderEntryTerm };
  report(check(node, facts), position, [leader, position]);
}

function checkCommitOfLeader(
  mark: LogMark,
  committedInEarlierTerms: number,
  cluster: TracedCluster,
  commitRule: CommitRule,
  report: ReportTraceViolation,
): void {
  const { node, term, index, entryTerm = 0, voterConfig, previousConfig } = mark;
  const entry = { index, term: entryTerm };
  if (entryTerm < term) {
    // Committing an entry of an earlier term is no violation if its index was already committed in an earlier
    // term.
    if (index > committedInEarlierTerms) report(checkCommitInOwnTerm(node, term, entry), mark, [mark]);
    return;
  }
  const voterConfigs = previousConfig === undefined ? [voterConfig] : [voterConfig, previousConfig];
  const hasEntry = (voter: NodeId): boolean => cluster.lastAppendedInTerm(voter, term) >= index;
  const replicas = { entry, voterConfigs, hasEntry, observed: 'appended' } as const;
  report(checkCommitQuorum(node, replicas, commitRule), mark, [mark]);
}

function checkCommitOfFollower(
  mark: LogMark,
  leadersCommitIndex: number,
  cluster: TracedCluster,
  report: ReportTraceViolation,
): void {
  const { node, term, index: commitIndex } = mark;
  // A leader prints its `commit` line before it sends the new commit index to the followers. So every index
  // that a follower commits must also be committed in some leader's trace.
  const violation = checkFollowerCommit(node, {
    kind: 'commit-index',
    term,
    commitIndex,
    leadersCommitIndex,
  });
  if (violation !== undefined) report(violation, mark, [mark]);
  else
    compareWithLeader(mark, cluster, report, (_, facts) =>
      checkFollowerCommit(node, { kind: 'committed-entry', ...facts }),
    );
}

function checkLogOfLeader(
  leadership: TracedLeadership,
  { commits }: TracedCluster,
  report: ReportTraceViolation,
): void {
  for (const commit of commits) {
    const violation = checkLeaderCompleteness(leadership, commit);
    if (violation === undefined) continue;
    report(violation, leadership, [commit, leadership]);
    return;
  }
}
