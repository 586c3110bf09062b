import type { NodeId } from '../../formats/history/history.ts';
import { catchingUpIn } from '../facts/backlog.ts';
import type { Facts } from '../facts/facts.ts';
import type { Span } from '../facts/periods.ts';
import { inconclusive, late, type Evidence, type Finding } from '../property.ts';

/** Like `late`, for a limit that the nodes can meet only once they have replicated all earlier entries. */
export function lateUnlessCatchingUp(
  facts: Facts,
  nodes: readonly NodeId[],
  measured: Span,
  limitNs: number,
  evidence: Evidence,
): Finding {
  const finding = late(facts, measured, limitNs, evidence);
  if (finding.verdict !== 'fail') return finding;
  const node = catchingUpIn(facts, nodes, { ...measured, fromNs: (measured.fromNs + measured.toNs) / 2 });
  if (node === undefined) return finding;
  const why = `However, ${node} was still working through earlier entries, and Raft sets no limit for that. Replicate more entries per round trip, or lower the workload's rate.`;
  return inconclusive('liveness', `${evidence.summary} ${why}`, evidence.events);
}
