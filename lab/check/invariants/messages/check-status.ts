/**
 * Checks a node's status against the messages. A status may lag behind the node, so it is held only to what an
 * earlier incarnation promised, and to upper bounds.
 */
import type { Status } from '../../../formats/history/history.ts';
import { checkFollowerCommit } from '../rules/commits.ts';
import { checkLogSurvivesRestart } from '../rules/durability.ts';
import { checkTermNeverDecreases } from '../rules/elections.ts';
import { checkOnlyConflictsTruncated } from '../rules/replication.ts';
import { checkNewCommit } from './check-request.ts';
import { citing, type MessageViolation } from './citations.ts';
import { votersKey } from './entries.ts';
import type { MessageIndex } from './message-index.ts';
import type { NodeState } from './node-state.ts';

/** Call this with the messages up to the request for the status. */
export function checkReportedTerm(node: NodeState, term: number): MessageViolation | undefined {
  const { value: previousTerm, shownBy } = node.termAtRestart;
  return citing(checkTermNeverDecreases(node.name, { term, previousTerm, hasRestarted: true }), () => [
    shownBy,
  ]);
}

/** Call this with the messages up to the arrival of the status, because a leader may have truncated the log. */
export function checkReportedLog(node: NodeState, { lastLogIndex }: Status): MessageViolation | undefined {
  const { lastEntry: entry } = node.snapshot;
  if (lastLogIndex === undefined || entry === undefined || entry.incarnation === node.incarnation)
    return undefined;
  const check =
    node.recovered.reportedIndex < entry.index ? checkLogSurvivesRestart : checkOnlyConflictsTruncated;
  return citing(check(node.name, { kind: 'status', entry, lastLogIndex }), () => [entry.shownBy]);
}

/** Call this with the messages up to the arrival of the status. */
export function checkReportedCommit(
  { commits }: MessageIndex,
  node: NodeState,
  status: Status,
): MessageViolation | undefined {
  const { role, term, commitIndex = 0, appliedIndex = 0, voters } = status;
  const { name, voterConfigs } = node;
  if (commitIndex <= commits.highestIndex) {
    const entry = { index: appliedIndex, term: commits.entryAt(appliedIndex)?.entryTerm ?? 0 };
    if (entry.index <= node.received.snapshotIndex || node.mayHave(entry)) return undefined;
    const receivedTerms = node.received.termsAt(entry.index);
    return citing(checkFollowerCommit(name, { kind: 'applied', entry, receivedTerms }), () => [
      commits.requestWith(entry.term, entry.index),
    ]);
  }
  // The messages do not show the commits of a sole voter, or those in a configuration that was never sent.
  if (node.leaderConfigs.some((config) => config.voters.length === 1)) return undefined;
  if (voters !== undefined && !voterConfigs.some((config) => votersKey(config.voters) === votersKey(voters)))
    return undefined;
  if (role === 'leader')
    return citing(checkNewCommit(node, term, commitIndex), () => node.replicationOf(term, commitIndex));
  const commit = {
    kind: 'commit-index',
    term,
    commitIndex,
    leadersCommitIndex: commits.highestIndex,
  } as const;
  // The evidence is a commit that no message has announced.
  return citing(checkFollowerCommit(name, commit), () => []);
}
