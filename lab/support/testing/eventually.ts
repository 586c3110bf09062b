import { setTimeout as sleep } from 'node:timers/promises';

const pollIntervalMs = 20;

/**
 * Polls until `check` neither throws nor rejects, and resolves with its result. After `limitMs` it rejects
 * with the last error. The default limit is generous, because its only purpose is to keep a failing test from
 * hanging.
 */
export async function eventually<Result>(
  check: () => Result | Promise<Result>,
  limitMs = 120_000,
): Promise<Result> {
  const deadline = performance.now() + limitMs;
  for (;;) {
    try {
      return await check();
    } catch (error) {
      if (performance.now() > deadline) throw error;
    }
    await sleep(pollIntervalMs);
  }
}
