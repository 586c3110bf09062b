/**
 * Compares the answers to clients with the nodes' own lines about their logs. Each command has to name its
 * key and, as the last word, the value that it writes.
 */
import { hasWritten, valueToWrite, type Operation } from '../../formats/history/operations.ts';
import type { Traces } from '../../formats/history/trace.ts';
import { nodeOf } from '../describe-operation.ts';
import type { Report } from './breach.ts';
import { lookAtOldAnswers } from './old-answers.ts';
import { isPlain, lastWord, placeOf, placesOf } from './places.ts';
import type { Position, TermLog } from './term-log.ts';
import type { AppendedCommand, TracedCluster } from './traced-cluster.ts';

/** A node whose commands name their values names nearly all. */
const namedShareMin = 0.9;

export function lookAtAnswers(
  operations: readonly Operation[],
  traces: Traces,
  cluster: TracedCluster,
  report: Report,
): void {
  const places = placesOf(cluster);
  const written = operations.filter((one) => hasWritten(one.completion) && isPlain(valueToWrite(one)));
  const appended = new Map<string, AppendedCommand>();
  for (const entry of cluster.entries.all()) appended.set(lastWord(entry.command), entry);
  const named = written.filter((one) => appended.has(valueToWrite(one) ?? ''));
  if (named.length < written.length * namedShareMin) return;
  // Leave out values that only some nodes applied: another rule reports them.
  const elsewhere = new Set(cluster.torn.map(([, { command }]) => lastWord(command)));
  const lost = written.filter(
    (one) => placeOf(one, places) === undefined && !elsewhere.has(valueToWrite(one) ?? ''),
  );
  for (const operation of lost) lookAtLostWrite(operation, appended, cluster, report);
  for (const operation of operations) {
    const place = operation.outcome === 'fail' ? placeOf(operation, places) : undefined;
    if (place === undefined) continue;
    const says = `refused ${calledOf(operation)}, and ${place.node} applied it`;
    report({ rule: 'no-means-never', says }, { node: nodeOf(operation), term: place.term, operation }, [
      place,
    ]);
  }
  lookAtOldAnswers(operations, places, traces, cluster, report);
}

function calledOf(operation: Operation): string {
  return `the write of ${valueToWrite(operation) ?? 'a value'} to ${operation.key}`;
}

/** It was acknowledged, and nobody applied it. */
function lookAtLostWrite(
  operation: Operation,
  appended: ReadonlyMap<string, AppendedCommand>,
  cluster: TracedCluster,
  report: Report,
): void {
  const rule = 'answered-when-committed';
  const node = nodeOf(operation);
  const what = `acknowledged ${calledOf(operation)}`;
  const entry = appended.get(valueToWrite(operation) ?? '');
  if (entry === undefined) {
    const term = Math.max(0, ...cluster.votes.map((vote) => vote.term));
    report({ rule, says: `${what}, which is in no log` }, { node, term, operation }, []);
    return;
  }
  const { index, term } = entry.entry;
  // An entry that was committed and lost later breaks another rule.
  const isSaid = cluster.commits.some(
    (commit) => commit.index >= index && (commit.term === term || commit.entryTerm === term),
  );
  if (isSaid) return;
  const instead = cluster.applied.get(index);
  // A later leader may have committed it, unless none ever had it.
  const later = cluster.leaderships.filter((leadership) => leadership.term > term);
  const isLost = later.length > 0 && later.every(({ log }) => lacks(log, { index, term }));
  if (instead === undefined && !isLost && cluster.commits.some((commit) => commit.term > term)) return;
  const says = `${what}: it was entry ${index} of term ${term}, which was never committed`;
  report({ rule, says }, { node, term, operation }, instead === undefined ? [entry] : [entry, instead]);
}

/** Whether the log certainly lacks an entry. The entries behind a snapshot are unknown. */
function lacks(log: TermLog, { index, term }: Position): boolean {
  return index > log.lastIndex || (log.termAt(index) ?? term) !== term;
}
