/** Checks that a scenario fails reliably, before the lab saves the scenario as a reproducer. */
import type { Scenario } from '../steps/steps.ts';
import { race } from './race.ts';
import { reproduces, type SearchOptions } from './search.ts';

/**
 * How many replays in a row must fail before a scenario is accepted as a reproducer. A reproducer should
 * later fail in 10 of 10 replays, and this is twice that number. A flaky scenario that fails in 80 % of its
 * replays then has only a 1 % chance of being accepted.
 */
export const confirmingReplays = 20;

/**
 * Replays the scenario `confirmingReplays` times, and returns true if every replay reproduces the violation.
 * Returns false as soon as a replay does not reproduce it, or when `abandoned` is aborted.
 */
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
