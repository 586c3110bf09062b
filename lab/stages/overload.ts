/** Applies the overload policy (`lab/support/overload.ts`) to the API checks and to a submission's build. */
import { processorWaitMs } from '../os/proc.ts';
import { measureLoad, StallDetector, type LoadSource } from '../support/load-meter.ts';
import { confirm, type Load } from '../support/overload.ts';

export type { Load };

export interface LoadMeter extends Disposable {
  /** Returns the load since the last call, or since the meter was started. */
  lap(): Load;
}

const thisMachine: LoadSource = { clock: { nowNs: () => performance.now() * 1e6 }, processorWaitMs };

export function startLoadMeter(source = thisMachine): LoadMeter {
  const stalls = new StallDetector();
  let readLoad = measureLoad(source, stalls);
  return {
    lap() {
      const load = readLoad();
      readLoad = measureLoad(source, stalls);
      return load;
    },
    [Symbol.dispose]: () => stalls[Symbol.dispose](),
  };
}

export interface TimedAttempt<T> {
  readonly result: T;
  /** One element for each step that failed and may have timed out: the machine's load during that step. */
  readonly timeouts: readonly Load[];
}

/**
 * Runs `attempt`. If it times out on an overloaded machine, it is repeated once with longer limits. Returns
 * `overloaded` if the lab's own process stalled during the second attempt.
 *
 * @param attempt must multiply its time limits by `factor`
 */
export async function despiteOverload<T>(
  attempt: (factor: number) => Promise<TimedAttempt<T>>,
): Promise<T | 'overloaded'> {
  const { result, isInconclusive } = await confirm(async (factor) => {
    const { result, timeouts } = await attempt(factor);
    return { result, timingFailures: timeouts.map((load) => ({ kind: 'timeout', load }) as const) };
  }, 'longer-limits');
  return isInconclusive ? 'overloaded' : result;
}

/** @param event a clause, such as "the build ran out of time" */
export function describeOverload(event: string): string {
  return `The machine was overloaded when ${event}. Reduce its load and try again.`;
}
