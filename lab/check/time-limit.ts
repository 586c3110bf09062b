/** Decides whether a missed time limit is the node's fault or the machine's. */
import { exceededLimit, spinningMs } from '../formats/history/delays.ts';
import type { Evidence } from './evidence.ts';
import type { Facts } from './facts/facts.ts';
import type { Span } from './facts/periods.ts';
import { overloaded, type PropertyFinding } from './finding.ts';
import { nsPerMs, seconds } from './format.ts';

/**
 * Returns the finding for a node that missed a time limit of `limitNs`. Normally this is a liveness failure.
 * The finding is inconclusive if an overloaded machine may have caused the delay.
 *
 * @param measured the interval from the start of the time limit until the node was seen to be late
 */
export function late(facts: Facts, measured: Span, limitNs: number, evidence: Evidence): PropertyFinding {
  if (exceededLimit(facts, measured, limitNs / nsPerMs))
    return { verdict: 'fail', concern: 'liveness', evidence: withSpinning(facts, measured, evidence) };
  const why =
    `However, the machine was overloaded during these ${seconds(measured.toNs - measured.fromNs)} (the lab stalled, or processes waited for a CPU), ` +
    `so the node may not have had its full ${seconds(limitNs)}. Run the test again on a machine with less load.`;
  return overloaded('liveness', `${evidence.summary} ${why}`, evidence.events);
}

/** Points out a busy loop, if the nodes were spinning for most of the interval. */
export function withSpinning(facts: Facts, measured: Span, evidence: Evidence): Evidence {
  const spinningNs = spinningMs(facts, measured) * nsPerMs;
  if (2 * spinningNs <= measured.toNs - measured.fromNs) return evidence;
  const line = `The nodes kept the CPU or the links busy for ${seconds(spinningNs)} in which no write succeeded.`;
  return { ...evidence, details: [...(evidence.details ?? []), line] };
}
