/** Checks that a scenario fails reliably before it becomes a reproducer. */
import type { Scenario } from '../steps/steps.ts';
import { race } from './race.ts';
import { reproduces, type SearchOptions } from './search.ts';

/**
 * A reproducer should fail 10 of 10 later replays, so it has to fail twice as many here. A scenario that passes one
 * replay in five gets through 1 % of the time.
 */
export const confirmingReplays = 20;
/** How many replays may be repeated because overload made them inconclusive. */
const overloadedReplaysMax = 10;

/** Returns whether every replay reproduces the violation. Returns at the first one that does not, and ignores `stop`. */
export async function failsReliably(scenario: Scenario, options: SearchOptions): Promise<boolean> {
  let overloaded = 0;
  const findCounterexample = async (_: number, cancelled: AbortSignal): Promise<true | undefined> => {
    for (;;) {
      const result = await options.replay(scenario, cancelled, 'confirm');
      if (reproduces(result, options)) return undefined;
      if (result.outcome !== 'inconclusive' || !result.wasOverloaded || cancelled.aborted) return true;
      overloaded += 1;
      if (overloaded > overloadedReplaysMax) return true;
    }
  };
  const replays = Array.from({ length: confirmingReplays }, (_, index) => index);
  return (await race(replays, findCounterexample, { concurrency: options.concurrency })) === undefined;
}
