/**
 * Checks the responses to clients against the logs in the traces. This requires that each traced command contains its key
 * and ends with the value that it writes.
 */
import { hasWritten, valueToWrite, type Operation } from '../../../formats/history/operations.ts';
import type { Traces } from '../../../formats/history/trace.ts';
import { nodeOf } from '../../describe-operation.ts';
import { appliedWriteOf, appliedWritesIn, isPlain, lastWord } from './applied-writes.ts';
import {
  checkAcknowledgedWriteCommitted,
  checkRejectedWriteNotCommitted,
} from '../rules/client-responses.ts';
import type { Position, TermLog } from '../term-log.ts';
import { checkStaleResponses } from './check-stale-responses.ts';
import type { ReportTraceViolation } from './report.ts';
import type { AppendedCommand, TracedCluster } from './traced-cluster.ts';

export function checkResponses(
  history: readonly Operation[],
  traces: Traces,
  cluster: TracedCluster,
  report: ReportTraceViolation,
): void {
  const applied = appliedWritesIn(cluster);
  const appended = new Map<string, AppendedCommand>();
  for (const entry of cluster.entries.all()) appended.set(lastWord(entry.command), entry);
  // A trace that lacks an acknowledged write may have shortened or omitted its command, and a shortened value can look
  // like another one. So that trace proves nothing about the key.
  const unmatched = new Set(
    history.filter((write) => isTraceable(write) && !appended.has(valueOf(write))).map(({ key }) => key),
  );
  const operations = history.filter(({ key }) => !unmatched.has(key));
  // Skip values at log indexes where the nodes applied different commands. The check for the rule
  // `committed-never-changes` already reports those.
  const divergent = new Set(cluster.divergentApplies.map(([, { command }]) => lastWord(command)));
  for (const write of operations.filter(isTraceable)) {
    const line = appended.get(valueOf(write));
    if (line !== undefined && appliedWriteOf(write, applied) === undefined && !divergent.has(valueOf(write)))
      checkUnappliedWrite(write, line, cluster, report);
  }
  for (const operation of operations) {
    const entry = operation.outcome === 'fail' ? appliedWriteOf(operation, applied) : undefined;
    if (entry === undefined) continue;
    const write = { value: valueOf(operation), key: operation.key };
    report(
      checkRejectedWriteNotCommitted(nodeOf(operation), write, { index: entry.index }),
      { term: entry.term, operation },
      [entry],
    );
  }
  checkStaleResponses(operations, applied, traces, cluster, report);
}

const valueOf = (operation: Operation): string => valueToWrite(operation) ?? '';

const isTraceable = (operation: Operation): boolean =>
  hasWritten(operation.completion) && isPlain(valueToWrite(operation));

/** Checks an acknowledged write that no node applied. */
function checkUnappliedWrite(
  operation: Operation,
  appended: AppendedCommand,
  cluster: TracedCluster,
  report: ReportTraceViolation,
): void {
  const { entry } = appended;
  const mayBeCommitted = mayHaveBeenCommitted(entry, cluster);
  const violation = checkAcknowledgedWriteCommitted(nodeOf(operation), {
    value: valueOf(operation),
    key: operation.key,
    entry,
    mayBeCommitted,
  });

  const appliedInstead = cluster.applied.get(entry.index);
  report(
    violation,
    { term: entry.term, operation },
    [appended, appliedInstead].filter((line) => line !== undefined),
  );
}

function mayHaveBeenCommitted(entry: Position, { commits, applied, leaderships }: TracedCluster): boolean {
  const { index, term } = entry;
  // An entry that was committed counts even if it was lost later. The response was correct at the time, and
  // the loss violates a different rule.
  if (commits.some((commit) => commit.index >= index && (commit.term === term || commit.entryTerm === term)))
    return true;
  // A later leader may have committed the entry, unless the entry was missing from the logs of all later
  // leaders.
  const laterLeaders = leaderships.filter((leadership) => leadership.term > term);
  const isLost = laterLeaders.length > 0 && laterLeaders.every(({ log }) => isMissingFrom(log, entry));
  return !applied.has(index) && !isLost && commits.some((commit) => commit.term > term);
}

/**
 * Returns whether the entry is certainly missing from the log. Returns false if a snapshot covers the entry's
 * index, because the log's entry at that index is then unknown.
 */
function isMissingFrom(log: TermLog, { index, term }: Position): boolean {
  return index > log.lastIndex || (log.termAt(index) ?? term) !== term;
}
