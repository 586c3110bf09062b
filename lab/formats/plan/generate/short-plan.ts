/** Checks whether a run is long enough for the requested fault kinds, and finds a duration that is. */
import { durationMsMax, type FaultKind } from '../plan.ts';
import { generatePlan, hasScenarios, possibleKinds, slowdownOf, type PlanOptions } from './generate-plan.ts';

/** A suggested duration must work for this many seeds, since the next run may use a different seed. */
const seedsTried = 20;
const kindsNamedMax = 4;
const uncapturedFactor = 1.5;

/** Returns the requested fault kinds that this cluster allows, but for which the plan has no time. */
function missingKinds(options: PlanOptions): FaultKind[] {
  // Scenarios take the time that they need.
  if (hasScenarios(options)) return [];
  const planned = new Set(generatePlan(options).schedule.map(({ fault }) => fault.kind));
  return possibleKinds(options).filter((kind) => !planned.has(kind));
}

/**
 * Returns the shortest round duration above `options.durationMs` that leaves time for every possible fault
 * kind.
 */
function sufficientDurationMs(options: PlanOptions): number | undefined {
  const seeds = [options.seed, ...Array.from({ length: seedsTried }, (_, seed) => seed)];
  for (
    let durationMs = nextDurationMs(options.durationMs);
    durationMs <= durationMsMax;
    durationMs = nextDurationMs(durationMs)
  )
    if (seeds.every((seed) => missingKinds({ ...options, seed, durationMs }).length === 0)) return durationMs;
  return undefined;
}

/** Rounds up in steps of 5 s below one minute, 30 s below ten minutes, and ten minutes above that. */
function nextDurationMs(durationMs: number): number {
  const stepMs = durationMs < 60_000 ? 5_000 : durationMs < 600_000 ? 30_000 : 600_000;
  return (Math.floor(durationMs / stepMs) + 1) * stepMs;
}

/**
 * Returns the duration to use if the user gives no `--time`. This is normally `options.durationMs`. It is
 * longer if a long election timeout would otherwise leave no time for some fault kinds.
 */
export function defaultDurationMs(options: PlanOptions): number {
  // Without captured messages, the scenarios are the only test of a store's Raft.
  if (hasScenarios(options) && options.abilities?.capture === false)
    return uncapturedFactor * options.durationMs;
  const isEnough = slowdownOf(options) <= 1 || missingKinds(options).length === 0;
  return (isEnough ? undefined : sufficientDurationMs(options)) ?? options.durationMs;
}

/**
 * Returns a warning that names the fault kinds for which the run is too short, and a `--time` that fits them
 * all.
 */
export function shortPlanRemark(options: PlanOptions): string | undefined {
  const missing = missingKinds(options);
  if (missing.length === 0) return undefined;
  const possible = possibleKinds(options).length;
  const lack =
    missing.length > kindsNamedMax
      ? `${possible - missing.length} of the ${possible} fault kinds`
      : `no ${missing.join(', no ')}`;
  const enoughMs = sufficientDurationMs(options);
  const remedy =
    enoughMs === undefined
      ? 'Select fewer with --nemesis.'
      : `Use --time ${enoughMs / 1_000} to include all of them.`;
  return `A short run: in ${options.durationMs / 1_000} s the plan has ${lack}. ${remedy}`;
}
