/** Tells whether the machine may be the reason that a step of a job ran out of time. */
import type { Cluster } from '../../cluster/cluster.ts';
import { processorWaitMs } from '../../cluster/process/proc.ts';
import { busyFactorMax } from '../../support/fair-limit.ts';
import { watchLoopLag } from '../../run/loop-lag.ts';

/** What the machine took from an interval of `ms`. */
export interface Load {
  readonly ms: number;
  /** Processes waited for a processor. */
  readonly waitedMs: number;
  /** The lab's own event loop was blocked. */
  readonly stalledMs: number;
}

const waitedShareMax = 1 / 2;
const stalledShareMax = 1 / 10;

export function isOverloaded(load: Load): boolean {
  return hasStalled(load) || load.waitedMs > waitedShareMax * load.ms;
}

function hasStalled({ ms, stalledMs }: Load): boolean {
  return stalledMs > stalledShareMax * ms;
}

export interface LoadMeter extends Disposable {
  /** The load since the last call, or since the meter was started. */
  lap(): Load;
}

/** @param cluster has the clock and the waits; without one, those of this machine count */
export function startLoadMeter(cluster?: Pick<Cluster, 'clock' | 'processorWaitMs'>): LoadMeter {
  let stalledMs = 0;
  const stop = watchLoopLag((ms) => (stalledMs += ms));
  const read = (): Load =>
    cluster === undefined
      ? { ms: performance.now(), waitedMs: processorWaitMs(), stalledMs }
      : { ms: cluster.clock.nowNs() / 1e6, waitedMs: cluster.processorWaitMs?.() ?? 0, stalledMs };
  let last = read();
  return {
    lap() {
      const before = last;
      last = read();
      return {
        ms: last.ms - before.ms,
        waitedMs: last.waitedMs - before.waitedMs,
        stalledMs: last.stalledMs - before.stalledMs,
      };
    },
    [Symbol.dispose]: stop,
  };
}

export interface TimedAttempt<T> {
  readonly result: T;
  /** The load during each step that failed and may have failed for lack of time. */
  readonly timeouts: readonly Load[];
}

/**
 * A timeout on an overloaded machine is repeated with the longest limits that `fair-limit.ts` grants. It then counts,
 * unless the lab itself stalled: a submission that keeps all processors busy must not escape its limits.
 * @param attempt multiplies its time limits by `factor`
 */
export async function despiteOverload<T>(
  attempt: (factor: number) => Promise<TimedAttempt<T>>,
): Promise<T | 'overloaded'> {
  const first = await attempt(1);
  if (!first.timeouts.some(isOverloaded)) return first.result;
  const second = await attempt(busyFactorMax);
  return second.timeouts.some(hasStalled) ? 'overloaded' : second.result;
}

/** @param what a clause, such as "the build ran out of time" */
export function overloadWords(what: string): string {
  return `The machine was overloaded when ${what}. Try again with less load on it.`;
}
