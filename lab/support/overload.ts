/**
 * The overload policy. It decides when a busy machine, rather than the node, may have caused a failure. The
 * lab then repeats the check or extends its time limit. If neither helps, the result is inconclusive;
 * overload never turns a failure into a pass. This module is pure; `load-meter.ts` does the measuring.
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

/**
 * An event loop delay above this counts as a stall. Shorter delays hardly affect time limits, which are
 * seconds long.
 */
export const stallMsMin = 100;

/**
 * The lab records a CPU wait in the run's history only if it amounts to at least this many milliseconds
 * within one second. Shorter waits cannot explain a failure.
 */
export const cpuWaitMsMin = 100;

/**
 * The lab polls each node 100 ms after its last response. A longer gap than this between two responses shows a stall
 * of the node or the lab, which may have caused an election.
 */
export const promptPollGapMs = 150;

/**
 * The machine counts as overloaded if CPU waits and event loop stalls together exceed this fraction of an
 * interval. Beyond that, even correct nodes respond late.
 */
const lostShareMax = 1 / 4;

/**
 * The machine also counts as overloaded if event loop stalls alone exceed this fraction of an interval. This
 * limit is lower, because the lab cannot observe the nodes while it is stalled.
 */
const stalledShareMax = 1 / 10;

/**
 * A time limit is extended by the time spent waiting for a CPU, up to this multiple of the original limit.
 * The cap ensures that a node times out even if it keeps all CPUs busy.
 */
export const limitFactorMax = 3;

/**
 * The lab never waits longer than this multiple of a time limit. Without a cap it could wait forever, because
 * each stall of its event loop restarts the timer. The value is twice the longest extended limit
 * (`limitFactorMax`).
 */
export const waitFactorMax = 2 * limitFactorMax;

/**
 * On a slow machine, all time limits are multiplied by a measured factor. The factor is capped at this value,
 * so that grading still finishes.
 */
const calibratedFactorMax = 4;

/**
 * The number of attempts at a grading job before an inconclusive result becomes final. It is small, because
 * each attempt may be a whole cluster run.
 */
export const jobAttemptsMax = 3;

/**
 * How many times a test case is attempted if stalls of the lab's process keep making it inconclusive. Retrying
 * is worthwhile, because these attempts end quickly and have probably triggered the bug.
 */
export const stalledAttemptsMax = 5;

/**
 * How many times the shrinker attempts a replay if it keeps timing out on an overloaded machine. The number is low,
 * because each attempt waits for a whole timeout.
 */
export const timedOutReplayAttemptsMax = 2;

/** On a busy machine, a container's threads may not stop in time, and the engine then reports "unable to freeze". */
export const pauseAttemptsMax = 5;

/**
 * The schedules for repeating what load may have spoiled. Each array has one entry per attempt: the factor by which that attempt
 * multiplies its time limits.
 */
export const repeatSchedules = {
  /** For short tests. Load comes in bursts, so one of five attempts is likely to run on an idle machine. */
  'same-limits': [1, 1, 1, 1, 1],
  /** For slow steps such as a build or the API checks, where five attempts would take too long. */
  'longer-limits': [1, limitFactorMax],
  /** For a test that runs in parallel with others. The caller repeats it later, alone. */
  never: [1],
} as const;

/**
 * CPU waits saturate long before a machine is too busy for any time limit. A cluster of five nodes keeps about five
 * processes per core runnable, even if its nodes spin, so a load beyond this comes from other work.
 */
const loadPerCoreMax = 12;

/** Returns whether the nodes may have had next to no CPU time, which no extension of a limit makes up for. */
export function isExtremeLoad(loadPerCore: number): boolean {
  return loadPerCore > loadPerCoreMax;
}

/**
 * Nodes that together use this much of one core are not starved. Correct nodes without work use far less, and a fair
 * scheduler runs a node that sleeps no later than one that spins.
 */
const spinningCoresMin = 1 / 2;

/** Returns whether nodes that used `cpuMs` in an interval of `ms`, in which no write succeeded, were spinning. */
export function isSpinning(cpuMs: number, ms: number): boolean {
  return cpuMs >= spinningCoresMin * ms;
}

/** A busy loop of messages costs the proxy more CPU time than the nodes. Heartbeats need a thousandth of this rate. */
const floodBytesPerSecond = 8 * 2 ** 20;

/** Returns whether nodes that sent `bytes` to each other in `ms`, in which no write succeeded, were spinning. */
export function isFlood(bytes: number, ms: number): boolean {
  return bytes > (floodBytesPerSecond * ms) / 1_000;
}

/** The longest extension of a time limit for spinning nodes. They may be compiling, or replaying their logs. */
const spinningExtensionMsMax = 10_000;

/** Returns for how long the nodes may spin, if an idle machine gives them `limitMs`. */
export function spinningLimitMs(limitMs: number): number {
  return extendedLimitMs(limitMs, spinningExtensionMsMax);
}

/** Returns whether the machine was too busy during the interval for a time limit to be meaningful. */
export function wasOverloaded({ ms, cpuWaitMs, stalledMs }: Load): boolean {
  return cpuWaitMs + stalledMs > lostShareMax * ms || stalledMs > stalledShareMax * ms;
}

/**
 * Returns a time limit, extended by the time spent waiting for a CPU. `limitMs` is the limit on an idle
 * machine.
 */
export function extendedLimitMs(limitMs: number, cpuWaitMs: number): number {
  return Math.min(limitMs + cpuWaitMs, limitMs * limitFactorMax);
}

/** A busy guest is charged at least this share of real time, so that its limit ends even if it never gets a CPU. */
const chargedShareMin = 1 / 20;

/** Returns how much of an interval counts against the time limit of a guest that was busy, and got `cpuMs` in it. */
export function chargedMs(cpuMs: number, ms: number): number {
  return Math.min(ms, Math.max(cpuMs, chargedShareMin * ms));
}

/**
 * Returns the factor by which to multiply all time limits on a machine that is `slowdown` times slower than
 * the reference machine. It is rounded up to a multiple of 0.5, so that measurement noise rarely changes it.
 */
export function calibratedFactor(slowdown: number): number {
  return Math.min(calibratedFactorMax, Math.max(1, Math.ceil(slowdown * 2) / 2));
}

/** A failure whose evidence depends on timing, and the load on the machine at that time. */
export interface TimingFailure {
  /**
   * - `timeout`: a step exceeded its time limit.
   * - `ordering`: a violation was inferred from the order of captured messages. After a stall of its event
   *   loop, the lab receives many messages at once, possibly in the wrong order. CPU waits alone cannot cause
   *   this failure.
   * - `no-progress`: a node with fake peers did not reach an expected state. Overload can cause this failure,
   *   and so can a single event loop stall. The fake peers are silent during a stall, so the node may lose
   *   its leadership.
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

/**
 * Like `loadCouldExplain`, for an attempt whose time limits were multiplied by `limitFactor`. The longest limits already
 * allow for CPU waits. Otherwise a faulty node could avoid a failure by keeping all CPUs busy.
 */
export function isSpoiled({ kind, load }: TimingFailure, limitFactor: number): boolean {
  return loadCouldExplain({ kind, load: limitFactor === limitFactorMax ? { ...load, cpuWaitMs: 0 } : load });
}

export interface Attempt<Result> {
  readonly result: Result;
  /**
   * The failures that depend on timing. Empty if the attempt passed, or if it failed regardless of timing.
   */
  readonly timingFailures: readonly TimingFailure[];
}

export interface Confirmation<Result> {
  /** The result of the last attempt. */
  readonly result: Result;
  /** True if load could explain the failure of every attempt. The result must then not count against the node. */
  readonly isInconclusive: boolean;
}

/**
 * Repeats `attempt` as long as it fails in a way that machine load could explain. The schedule `repeat`
 * limits the number of attempts. Errors are not caught.
 * @param attempt must multiply its time limits by `limitFactor`, which is 1 unless `repeat` is
 * `longer-limits`
 */
export async function confirm<Result>(
  attempt: (limitFactor: number) => Promise<Attempt<Result>>,
  repeat: keyof typeof repeatSchedules = 'same-limits',
): Promise<Confirmation<Result>> {
  const run = async (limitFactor: number): Promise<Confirmation<Result>> => {
    const { result, timingFailures } = await attempt(limitFactor);
    return { result, isInconclusive: timingFailures.some((failure) => isSpoiled(failure, limitFactor)) };
  };
  const [firstFactor, ...laterFactors] = repeatSchedules[repeat];
  let confirmation = await run(firstFactor);
  for (const limitFactor of laterFactors)
    if (confirmation.isInconclusive) confirmation = await run(limitFactor);
  return confirmation;
}

/**
 * Few shared machines go for a minute without a stall. So a stall does not restart a limit of this length, but gives
 * the nodes time to recover from it.
 */
export const longLimit = { msMin: 60_000, afterStallMs: 5_000 };

/** @param event a clause, such as "the build ran out of time" */
export function describeOverload(event: string): string {
  return `The machine was overloaded when ${event}. Reduce its load and try again.`;
}
