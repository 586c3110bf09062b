/**
 * Detects runs in which the cluster served so few requests during the faults that the faults were not really
 * tested. Such a run is inconclusive rather than failed, because a slow machine may be the cause. Outages
 * that are the nodes' fault are reported by the property `available`.
 */
import { isQuorum } from '../../formats/history/configurations.ts';
import { loadDuring, wasOverloadedByOthers } from '../../formats/history/delays.ts';
import { isScripted } from '../../formats/history/operations.ts';
import { wasOverloaded } from '../../support/overload.ts';
import { impairsNodes } from '../../formats/plan/plan.ts';
import { graceNs } from '../facts/fault-free.ts';
import type { Facts } from '../facts/facts.ts';
import type { Span } from '../facts/periods.ts';
import { injectedSteps } from '../facts/steps.ts';
import { inconclusive, overloaded, type PropertyFinding } from '../finding.ts';
import { seconds } from '../format.ts';

/**
 * A run is inconclusive if outages fill more than this fraction of the fault phase. Outages that the injected
 * faults explain do not count.
 */
const outageShareMax = 1 / 2;
/**
 * The outages must also last longer in total than this many recovery time limits. Otherwise a single slow
 * recovery could make a short run inconclusive.
 */
const slowRecoveries = 2;

/** Returns the times of the successful responses during the fault phase, in order. */
export function responseTimesDuringFaults({ operations, phases }: Facts): number[] {
  const phase = phases.get('faults');
  if (phase === undefined) return [];
  return operations
    .filter(({ outcome, endNs }) => outcome === 'ok' && endNs >= phase.fromNs && endNs <= phase.toNs)
    .map(({ endNs }) => endNs)
    .toSorted((a, b) => a - b);
}

export function starvation(facts: Facts): PropertyFinding | undefined {
  const phase = workloadSpan(facts);
  if (phase === undefined) return undefined;
  const shortfall = shortfallIn(facts, phase);
  if (shortfall === undefined) return undefined;
  const summary = `The faults were barely tested: ${shortfall}.`;
  return wasOverloadedByOthers(facts, phase)
    ? overloaded(
        'coverage',
        `${summary} The machine was overloaded. Run again with less load on it, or with fewer nodes.`,
      )
    : inconclusive(
        'coverage',
        `${summary} Check that the machine is idle and that the nodes start quickly, then run again.`,
      );
}

/**
 * Returns the part of the fault phase in which random clients ran. A scripted test can begin the phase without
 * them, and is free to send no requests for a long time.
 */
export function workloadSpan({ phases, operations }: Facts): Span | undefined {
  const phase = phases.get('faults');
  if (phase === undefined || !operations.some(({ invoke }) => isScripted(invoke))) return phase;
  const fromNs = operations.find(({ invoke }) => !isScripted(invoke))?.startNs ?? Infinity;
  return fromNs < phase.toNs ? { fromNs, toNs: phase.toNs } : undefined;
}

function shortfallIn(facts: Facts, phase: Span): string | undefined {
  const times = responseTimesDuringFaults(facts).filter((timeNs) => timeNs >= phase.fromNs);
  const outageNs = [...times, phase.toNs]
    .map((toNs, at) => ({ fromNs: times[at - 1] ?? phase.fromNs, toNs }))
    .filter((gap) => lengthOf(gap) > graceNs(facts) && lengthOf(gap) > graceNs(facts) + plannedNs(facts, gap))
    .reduce((sum, gap) => sum + lengthOf(gap), 0);
  if (outageNs > Math.max(outageShareMax * lengthOf(phase), slowRecoveries * graceNs(facts)))
    return `no operation succeeded for ${seconds(outageNs)} of the ${seconds(lengthOf(phase))} of the fault phase`;
  // A plan that requires only one successful operation does not need it to happen during the fault phase.
  const needed = facts.plan.coverage.find(({ name }) => name === 'operations-ok')?.atLeast ?? 1;
  if (needed === 1 || times.length >= needed) return undefined;
  return `${times.length} operations succeeded during the fault phase, but the plan requires ${needed}`;
}

/**
 * Returns how many nanoseconds of an outage the injected faults explain. This is the larger of two times: the
 * longest overlap of the outage with a single fault, and the time for which no majority was running.
 */
function plannedNs(facts: Facts, outage: Span): number {
  const faults = injectedSteps(facts.steps).filter(
    ({ fault }) => impairsNodes(fault) || fault.kind === 'rest',
  );
  const longestNs = faults.reduce((longest, fault) => Math.max(longest, overlapNs(fault, outage)), 0);
  // On an overloaded machine, do not count the time without a majority: the load, not the plan, may have kept
  // nodes down by slowing their restarts.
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
