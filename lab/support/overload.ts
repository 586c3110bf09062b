/**
 * The overload policy: when the machine, rather than the node, may have caused a failure, and what the lab does then.
 * Overload never turns a failure into a pass. The check is repeated or its time limit is extended, and if neither
 * helps, the result is inconclusive. This module is pure; `load-meter.ts` does the measuring.
 */

/** The load on the machine during one interval. */
export interface Load {
  /** The length of the interval. */
  readonly ms: number;
  /** How long at least one process on the machine was waiting for a CPU. */
  readonly cpuWaitMs: number;
  /** How long the lab's event loop was stalled. */
  readonly stalledMs: number;
}

/** An event loop delay above this is a stall. Shorter delays do not distort time limits, which are in seconds. */
export const stallMsMin = 100;

/** CPU waits below this, per second, are not recorded in the history: they are too short to explain a failure. */
export const cpuWaitMsMin = 100;

/** The share of an interval that CPU waits and stalls may take together. Above it, correct nodes respond late. */
const lostShareMax = 1 / 4;

/** The share of an interval that stalls alone may take. It is lower because a stalled lab observes nothing. */
const stalledShareMax = 1 / 10;

/** CPU waits extend a time limit by at most this factor, so a node that keeps all CPUs busy still times out. */
export const limitFactorMax = 3;

/** A stall restarts a time limit. The whole wait is capped at this multiple: room for one full restart. */
export const waitFactorMax = 2 * limitFactorMax;

/** Calibration extends time limits by at most this factor, so that grading on a slow machine still terminates. */
const calibratedFactorMax = 4;

/** How often a grading job runs before an inconclusive result is final. Each attempt may be a whole cluster run. */
export const jobAttemptsMax = 3;

/** The ways in which `confirm` repeats an attempt. Each lists the factor for the time limits of every attempt. */
const repeatSchedules = {
  /** For short tests. Load comes in bursts, so one of five attempts is likely to be quiet. */
  'same-limits': [1, 1, 1, 1, 1],
  /** For slow steps such as a build, where five attempts would take too long. */
  'longer-limits': [1, limitFactorMax],
  /** For a test that runs in parallel with others. The caller repeats it later, alone. */
  never: [1],
} as const;

/** Returns whether the machine was too busy during the interval for a time limit to be meaningful. */
export function wasOverloaded({ ms, cpuWaitMs, stalledMs }: Load): boolean {
  return cpuWaitMs + stalledMs > lostShareMax * ms || stalledMs > stalledShareMax * ms;
}

/** Returns the time limit for a step that has `limitMs` on an idle machine, given the CPU waits during the step. */
export function extendedLimitMs(limitMs: number, cpuWaitMs: number): number {
  return Math.min(limitMs + cpuWaitMs, limitMs * limitFactorMax);
}

/**
 * Returns the factor for all time limits on a machine that is `slowdown` times slower than the reference. It is
 * rounded up to a multiple of 0.5, so that measurement noise rarely changes it.
 */
export function calibratedFactor(slowdown: number): number {
  return Math.min(calibratedFactorMax, Math.max(1, Math.ceil(slowdown * 2) / 2));
}

/** A failure whose evidence depends on timing, with the load while it happened. */
export interface TimingFailure {
  /**
   * - `timeout`: a step exceeded its time limit.
   * - `ordering`: a violation was inferred from the order of captured messages. After a stall the lab receives many
   *   messages at once, possibly reordered. CPU waits alone do not excuse such a violation.
   * - `no-progress`: a node among fake peers did not reach an expected state. Besides overload, a single stall can
   *   cause this: it silences the fake peers, which may cost the node its leadership.
   */
  readonly kind: 'timeout' | 'ordering' | 'no-progress';
  readonly load: Load;
}

/** Returns whether the load on the machine could have caused the failure. */
export function loadCouldExplain({ kind, load }: TimingFailure): boolean {
  switch (kind) {
    case 'timeout':
      return wasOverloaded(load);
    case 'ordering':
      return load.stalledMs > 0;
    case 'no-progress':
      return load.stalledMs > 0 || wasOverloaded(load);
  }
}

export interface Attempt<Result> {
  readonly result: Result;
  /** Empty if the attempt passed, or if its failure is proven regardless of timing. */
  readonly timingFailures: readonly TimingFailure[];
}

export interface Confirmation<Result> {
  /** The result of the last attempt. */
  readonly result: Result;
  /** True if load could explain the failure of every attempt. The result must then not count against the node. */
  readonly isInconclusive: boolean;
}

/**
 * Repeats `attempt` until it passes, or fails in a way that load cannot explain. Errors are not caught.
 * @param attempt must multiply its time limits by `limitFactor`, which is 1 except with `longer-limits`
 */
export async function confirm<Result>(
  attempt: (limitFactor: number) => Promise<Attempt<Result>>,
  repeat: keyof typeof repeatSchedules = 'same-limits',
): Promise<Confirmation<Result>> {
  const run = async (limitFactor: number): Promise<Confirmation<Result>> => {
    const { result, timingFailures } = await attempt(limitFactor);
    // The longest limits already compensate for CPU waits. Otherwise a node could escape them by keeping all CPUs busy.
    const isInconclusive = timingFailures.some(({ kind, load }) =>
      loadCouldExplain({ kind, load: limitFactor === limitFactorMax ? { ...load, cpuWaitMs: 0 } : load }),
    );
    return { result, isInconclusive };
  };
  const [firstFactor, ...laterFactors] = repeatSchedules[repeat];
  let confirmation = await run(firstFactor);
  for (const limitFactor of laterFactors)
    if (confirmation.isInconclusive) confirmation = await run(limitFactor);
  return confirmation;
}
