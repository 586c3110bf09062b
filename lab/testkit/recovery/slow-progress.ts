import type { Evidence } from '../../check/evidence.ts';
import { inconclusive, type PropertyFinding } from '../../check/finding.ts';
import { late } from '../../check/time-limit.ts';
import type { NodeId } from '../../formats/history/history.ts';
import { catchingUpIn } from '../../check/facts/backlog.ts';
import type { Facts } from '../../check/facts/facts.ts';
import type { Span } from '../../check/facts/periods.ts';
import { hadUnluckyElections } from './unlucky-elections.ts';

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
