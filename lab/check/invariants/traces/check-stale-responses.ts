/**
 * Finds the violated rule behind each stale response. A response is stale if it misses a write that was
 * acknowledged before the request started. The rule depends on the node's role, and on the entries that the
 * node had applied by then.
 */
import type { ClientEvent, NodeId } from '../../../formats/history/history.ts';
import { hasWritten, type Operation } from '../../../formats/history/operations.ts';
import type { Traces, TraceEvent } from '../../../formats/history/trace.ts';
import { nodeOf } from '../../describe-operation.ts';
import { appliedWriteOf, isPlain, type AppliedWrite, type AppliedWrites } from './applied-writes.ts';
import {
  checkReadAfterOwnCommit,
  checkReadConfirmsLeadership,
  checkReadWaitsForApply,
  checkRetryAppliedOnce,
} from '../rules/client-responses.ts';
import { checkSnapshotComplete } from '../rules/state-machine.ts';
import type { ReportTraceViolation } from './report.ts';
import type { TracedLeadership, TracedCluster } from './traced-cluster.ts';

/** Limits the stale responses examined for each key. A faulty node sends thousands, and the first ones show the cause. */
const responsesPerKeyMax = 20;
/** Allowance for the delay between a node printing a trace line and the lab timestamping it. */
const traceDelayNs = 1e8;

interface StaleResponse {
  readonly operation: Operation;
  /** The write whose value was returned. Undefined if the response had no value. */
  readonly source: AppliedWrite | undefined;
  /** The latest write that was acknowledged before the request started. */
  readonly missed: AppliedWrite;
}

export function checkStaleResponses(
  operations: readonly Operation[],
  writes: AppliedWrites,
  traces: Traces,
  cluster: TracedCluster,
  report: ReportTraceViolation,
): void {
  for (const stale of findStaleResponses(operations, writes)) {
    const { operation, source, missed } = stale;
    const node = nodeOf(operation);
    const trace = traces.get(node) ?? [];
    const restore = trace.findLast(
      ({ timeNs, line }) => timeNs < operation.endNs && (line.raft === 'install' || line.raft === 'start'),
    );
    const snapshotIndex = restore === undefined ? 0 : appliedIndexAfter(restore);
    const facts = { key: operation.key, missedIndex: missed.index };
    const context = { term: missed.term, operation };
    const retried =
      source &&
      checkRetryAppliedOnce(node, {
        kind: 'duplicate',
        ...facts,
        firstIndex: source.index,
        lastIndex: source.lastIndex,
      });
    if (source !== undefined && retried !== undefined) {
      // The node may have applied a retried command twice. But if a restored snapshot covers the command's
      // first copy, the snapshot may have been incomplete instead, so report nothing.
      if (source.index > snapshotIndex) report(retried, context, [source, missed]);
      continue;
    }
    const incomplete = checkSnapshotComplete(node, { ...facts, snapshotIndex });
    if (restore !== undefined && incomplete !== undefined) {
      report(incomplete, context, [{ node, event: restore }, missed]);
      continue;
    }
    if (operation.f !== 'read') continue;
    const leadership = leadershipDuring(node, operation, cluster);
    // A node can also enter a later term without a vote. If it did so during the read, its role is unknown.
    const deposedNs =
      trace.find(({ line }) => 'term' in line && line.term > (leadership?.term ?? Infinity))?.timeNs ??
      Infinity;
    if (leadership === undefined || deposedNs < operation.startNs)
      checkFollowerRead(stale, trace, writes, report);
    else if (deposedNs >= operation.endNs) checkLeaderRead(stale, leadership, trace, cluster, report);
  }
}

function* findStaleResponses(
  operations: readonly Operation[],
  writes: AppliedWrites,
): Iterable<StaleResponse> {
  for (const keyOperations of Map.groupBy(operations, ({ key }) => key).values()) {
    const acknowledged = keyOperations
      .flatMap((operation) => {
        const write = hasWritten(operation.completion) ? appliedWriteOf(operation, writes) : undefined;
        return write === undefined ? [] : [{ ...write, endLine: operation.completion?.index ?? Infinity }];
      })
      .toSorted((a, b) => a.endLine - b.endLine);
    let next = 0;
    let missed: AppliedWrite | undefined;
    let found = 0;
    for (const operation of keyOperations) {
      for (; (acknowledged[next]?.endLine ?? Infinity) < operation.invoke.index; next += 1) {
        const write = acknowledged[next];
        if (write !== undefined && write.index > (missed?.index ?? 0)) missed = write;
      }
      const value = returnedValue(operation.completion);
      if (missed === undefined || value === undefined) continue;
      const source = isPlain(value) ? writes.get(value) : undefined;
      const isSourceKnown = value === null || source !== undefined;
      if (!isSourceKnown || (source?.index ?? 0) >= missed.index) continue;
      yield { operation, source, missed };
      found += 1;
      if (found === responsesPerKeyMax) break;
    }
  }
}

/** Returns the value that a read, or a compare-and-set that did not match, found in the register. */
function returnedValue(completion: ClientEvent | undefined): string | null | undefined {
  if (completion?.type !== 'ok' || completion.f === 'write' || completion.f === 'append') return undefined;
  return completion.f === 'read' ? completion.value : completion.value.value;
}

/**
 * Returns the last applied index after this trace line, or 0 if the line does not change the state machine.
 */
function appliedIndexAfter({ line }: TraceEvent): number {
  if (line.raft === 'start') return line.snapshot;
  return line.raft === 'install' || line.raft === 'apply' ? line.index : 0;
}

/**
 * Checks a stale read at a follower. The follower may have forwarded the read to the leader. So the follower
 * is blamed only if its own state machine held the returned value.
 */
function checkFollowerRead(
  { operation, source, missed }: StaleResponse,
  trace: readonly TraceEvent[],
  writes: AppliedWrites,
  report: ReportTraceViolation,
): void {
  const { key } = operation;
  const node = nodeOf(operation);
  const last = trace.findLast((event) => event.timeNs < operation.endNs && appliedIndexAfter(event) > 0);
  // If the trace shows no applied entry, the cause is uncertain. For example, the node may have restored an
  // incomplete snapshot and not yet printed the trace line for it.
  if (last === undefined) return;
  const appliedIndex = appliedIndexAfter(last);
  const violation = checkReadWaitsForApply(node, {
    key,
    missedIndex: missed.index,
    wasApplied: appliedIndex >= missed.index,
  });
  if (violation === undefined) return;
  const applied = [...writes.values()].filter(
    ({ command, index }) => command.split(' ').includes(key) && index <= appliedIndex,
  );
  if ((source?.index ?? 0) !== Math.max(0, ...applied.map(({ index }) => index))) return;
  report(violation, { term: missed.term, operation }, [{ node, event: last }, missed]);
}

function checkLeaderRead(
  { operation, missed }: StaleResponse,
  leadership: TracedLeadership,
  trace: readonly TraceEvent[],
  { leaderships }: TracedCluster,
  report: ReportTraceViolation,
): void {
  const { node, term, firstOwnCommit } = leadership;
  const { key, startNs } = operation;
  const missedIndex = missed.index;
  const newLeader = leaderships.find((other) => other.term > term && other.event.timeNs < startNs);
  const deposed = checkReadConfirmsLeadership(node, {
    kind: 'stale-read',
    key,
    term,
    missedIndex,
    missedTerm: missed.term,
    newLeader,
  });
  if (newLeader !== undefined && deposed !== undefined) {
    report(deposed, { term, operation }, [leadership, newLeader, missed]);
    return;
  }
  const apply = trace.find(({ line }) => line.raft === 'apply' && line.index === missedIndex);
  // If the node had applied the write before the read started, the trace does not show the cause.
  if (apply === undefined || apply.timeNs < startNs) return;
  const hasCommittedInTerm = firstOwnCommit !== undefined && firstOwnCommit.timeNs < startNs;
  const violation =
    checkReadAfterOwnCommit(node, { term, hasCommittedInTerm, missedIndex }) ??
    checkReadWaitsForApply(node, { key, missedIndex, wasApplied: false });
  report(violation, { term, operation }, [leadership, missed]);
}

/** Returns the leadership that the node held throughout the operation, or undefined if that is uncertain. */
function leadershipDuring(
  node: NodeId,
  { startNs, endNs }: Operation,
  { leaderships, votes }: TracedCluster,
): TracedLeadership | undefined {
  const latest = leaderships.findLast(
    (leadership) => leadership.node === node && leadership.event.timeNs < startNs,
  );
  if (latest === undefined) return undefined;
  const hasEnded = votes.some(
    (vote) => vote.node === node && vote.term > latest.term && vote.event.timeNs < endNs + traceDelayNs,
  );
  return hasEnded ? undefined : latest;
}
