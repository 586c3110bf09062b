/** Whether a run is long enough for the kinds of fault that were asked for, and how long it would have to be. */
import { drawPlan, possibleKinds, slowdownOf, type PlanOptions } from './draw-plan.ts';
import { durationMsMax, type FaultKind } from './plan.ts';

/** A suggested duration is tried with this many seeds, since the next run may have another one. */
const seedsTried = 20;
const kindsNamedMax = 4;

/** The possible kinds of fault that the schedule lacks. */
function missingKinds(options: PlanOptions): FaultKind[] {
  const planned = new Set(drawPlan(options).schedule.map(({ fault }) => fault.kind));
  return possibleKinds(options).filter((kind) => !planned.has(kind));
}

/** A round duration, longer than that of the options, in which the plan has every possible kind. */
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

/** In steps of 5 s up to a minute, of 30 s up to ten minutes, and then of ten minutes. */
function nextDurationMs(durationMs: number): number {
  const stepMs = durationMs < 60_000 ? 5_000 : durationMs < 600_000 ? 30_000 : 600_000;
  return (Math.floor(durationMs / stepMs) + 1) * stepMs;
}

/** The duration for a user who gave none: that of the options, or a longer one if the system is too slow for it. */
export function defaultDurationMs(options: PlanOptions): number {
  const isEnough = slowdownOf(options) <= 1 || missingKinds(options).length === 0;
  return (isEnough ? undefined : sufficientDurationMs(options)) ?? options.durationMs;
}

/** Names the kinds of fault that the time is too short for, and the `--time` that has room for them. */
export function shortPlanRemark(options: PlanOptions): string | undefined {
  const missing = missingKinds(options);
  if (missing.length === 0) return undefined;
  const possible = possibleKinds(options).length;
  const lack =
    missing.length > kindsNamedMax
      ? `${possible - missing.length} of the ${possible} kinds of fault`
      : `no ${missing.join(', no ')}`;
  const enoughMs = sufficientDurationMs(options);
  const remedy =
    enoughMs === undefined ? 'Name fewer with --nemesis.' : `--time ${enoughMs / 1_000} has room for all.`;
  return `A short run: in ${options.durationMs / 1_000} s the plan has ${lack}. ${remedy}`;
}
