import { setTimeout as sleep } from 'node:timers/promises';

/**
 * Calls `attempt` until it succeeds. Rejects with the first error for which `mayRepeat` is false. Unlike `p-retry`, this
 * also repeats after a `TypeError`, which an adapter throws when a starting store's response lacks a field.
 */
export async function retry<Result>(
  attempt: () => Promise<Result>,
  mayRepeat: (error: unknown, attempts: number) => boolean,
  pauseMs = 0,
): Promise<Result> {
  for (let attempts = 1; ; attempts++) {
    try {
      return await attempt();
    } catch (error) {
      if (!mayRepeat(error, attempts)) throw error;
    }
    await sleep(pauseMs);
  }
}
