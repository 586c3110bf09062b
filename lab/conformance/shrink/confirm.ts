/** Checks that a scenario fails reliably before it becomes a reproducer. */
import type { Scenario } from '../steps/steps.ts';
import { race } from './race.ts';
import { reproduces, type SearchOptions } from './search.ts';

/**
 * A reproducer should fail 10 of 10 later replays, so it has to fail twice as many here. A scenario that passes one
 * replay in five gets through 1 % of the time.
 */
export const confirmingReplays = 20;

/** Returns true if every replay reproduces the violation. Returns false at the first that does not, or on `abandoned`. */
export async function failsReliably(
  scenario: Scenario,
  options: SearchOptions,
  abandoned: AbortSignal,
): Promise<boolean> {
  let failures = 0;
  await race(
    Array.from({ length: confirmingReplays }, () => scenario),
    async (_, cancelled) => {
      const result = await options.replay(scenario, cancelled, 'confirm');
      if (!reproduces(result, options)) return result;
      failures += 1;
      return undefined;
    },
    { concurrency: options.concurrency, signal: abandoned },
  );
  return failures === confirmingReplays;
}
