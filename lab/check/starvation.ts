/**
 * A run in which the cluster hardly answered during the faults has not tested them, however much it answered afterwards.
 * That is a doubt and never a failure: the cause may be the machine, and `available` decides when a majority had to serve.
 */
import { isQuorum } from '../formats/history/configurations.ts';
import { loadDuring } from '../formats/history/hold-ups.ts';
import { wasOverloaded } from '../support/overload.ts';
import { disturbs } from '../formats/plan/plan.ts';
import { graceNs } from './facts/calm.ts';
import type { Facts } from './facts/facts.ts';
import type { Span } from './facts/periods.ts';
import { strikes } from './facts/steps.ts';
import { doubt, overloaded, type Finding } from './property.ts';
import { seconds } from './words.ts';

/** The share of the fault phase that unplanned outages may take. */
const outageShareMax = 1 / 2;
/** One slow recovery can fill half of a short run. Outages count once they last as long as this many recoveries. */
const slowRecoveries = 2;

/** The times of the successful responses during the fault phase, in order. */
export function responseTimesDuringFaults({ operations, phases }: Facts): number[] {
  const phase = phases.get('faults');
  if (phase === undefined) return [];
  return operations
    .filter(({ outcome, endNs }) => outcome === 'ok' && endNs >= phase.fromNs && endNs <= phase.toNs)
    .map(({ endNs }) => endNs)
    .toSorted((a, b) => a - b);
}

export function starvation(facts: Facts): Finding | undefined {
  const phase = facts.phases.get('faults');
  if (phase === undefined) return undefined;
  const shortfall = shortfallIn(facts, phase);
  if (shortfall === undefined) return undefined;
  const summary = `The faults were hardly tested: ${shortfall}.`;
  return wasOverloaded(loadDuring(facts, phase))
    ? overloaded(
        'coverage',
        `${summary} The machine was overloaded. Run again on one with less load, or with fewer nodes.`,
      )
    : doubt(
        'coverage',
        `${summary} Check that the machine is idle and that the nodes start quickly, then run again.`,
      );
}

function shortfallIn(facts: Facts, phase: Span): string | undefined {
  const times = responseTimesDuringFaults(facts);
  const outageNs = [...times, phase.toNs]
    .map((toNs, at) => ({ fromNs: times[at - 1] ?? phase.fromNs, toNs }))
    .filter((gap) => lengthOf(gap) > graceNs(facts) && lengthOf(gap) > graceNs(facts) + plannedNs(facts, gap))
    .reduce((sum, gap) => sum + lengthOf(gap), 0);
  if (outageNs > Math.max(outageShareMax * lengthOf(phase), slowRecoveries * graceNs(facts)))
    return `no operation succeeded for ${seconds(outageNs)} of the ${seconds(lengthOf(phase))} in which they were injected`;
  // A plan that needs a single response may block the cluster from start to end.
  const needed = facts.plan.coverage.find(({ name }) => name === 'operations-ok')?.atLeast ?? 1;
  if (needed === 1 || times.length >= needed) return undefined;
  return `${times.length} operations succeeded while they were injected, and the plan needs ${needed}`;
}

/** The part of an outage that the plan explains: its longest fault, or the time without a running majority. */
function plannedNs(facts: Facts, outage: Span): number {
  const faults = strikes(facts.steps).filter(({ fault }) => disturbs(fault) || fault.kind === 'rest');
  const longestNs = faults.reduce((longest, fault) => Math.max(longest, overlapNs(fault, outage)), 0);
  // On an overloaded machine it is the machine that makes restarts slow.
  if (wasOverloaded(loadDuring(facts, outage))) return longestNs;
  const downNs = facts.periods
    .filter(({ possible, up }) => !isQuorum(possible, (node) => up.has(node)))
    .reduce((sum, period) => sum + overlapNs(period, outage), 0);
  return Math.max(longestNs, downNs);
}

function lengthOf({ fromNs, toNs }: Span): number {
  return toNs - fromNs;
}

function overlapNs(one: Span, other: Span): number {
  return Math.max(0, Math.min(one.toNs, other.toNs) - Math.max(one.fromNs, other.fromNs));
}
