import type { NodeId } from '../../formats/history/history.ts';
import { catchingUpIn } from '../../check/facts/backlog.ts';
import type { Facts } from '../../check/facts/facts.ts';
import type { Span } from '../../check/facts/periods.ts';
import { hadUnluckyElections } from './unlucky-elections.ts';
import { inconclusive, late, type Evidence, type PropertyFinding, overloaded } from '../../check/property.ts';
import { longLimit } from '../../support/overload.ts';
import { wasOverloadedByOthers } from '../../formats/history/delays.ts';

/** Like `late`, for a limit that the nodes can meet only with a leader that has replicated all earlier entries. */
export function lateUnlessProgressing(
  facts: Facts,
  nodes: readonly NodeId[],
  measured: Span,
  limitNs: number,
  evidence: Evidence,
): PropertyFinding {
  const finding = late(facts, measured, limitNs, evidence);
  const why = finding.verdict === 'fail' ? progressIn(facts, nodes, measured) : undefined;
  return why === undefined
    ? finding
    : inconclusive('liveness', `${evidence.summary} However, ${why}`, evidence.events);
}

function progressIn(facts: Facts, nodes: readonly NodeId[], span: Span): string | undefined {
  if (hadUnluckyElections(facts, nodes, span))
    return 'the nodes that could win may have timed out later than the others by chance. Run again, or do not reset the election timer after refusing a vote.';
  const node = catchingUpIn(facts, nodes, { ...span, fromNs: (span.fromNs + span.toNs) / 2 });
  return node === undefined
    ? undefined
    : `${node} was still working through earlier entries, and Raft sets no limit for that. Replicate more entries per round trip, or lower the workload's rate.`;
}

/**
 * Like `late`, but any overload excuses nodes that have only a short time to recover. Few CI machines are idle for a
 * minute, so load only extends a long limit.
 */
export function lateUnlessOverloaded(
  facts: Facts,
  measured: Span,
  limitNs: number,
  evidence: Evidence,
): PropertyFinding {
  const isExcused = recoveryLimitMs(facts) < longLimit.msMin && wasOverloadedByOthers(facts, measured);
  if (!isExcused) return late(facts, measured, limitNs, evidence);
  const why = 'However, the machine was overloaded. Run again with less load on it.';
  return overloaded('liveness', `${evidence.summary} ${why}`, evidence.events);
}

/** Returns how long the cluster may take to recover. */
export function recoveryLimitMs({ plan, progressWithinMs = 0 }: Facts): number {
  return Math.max(plan.recoverWithinMs, progressWithinMs);
}
