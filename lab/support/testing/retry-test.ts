import { expect } from '@jest/globals';
import { messageOf } from '../lab-error.ts';
import { retry } from '../retry.ts';

/**
 * Runs `attempt` until it passes, at most `attemptsMax` times. This is only for tests whose outcome depends on real
 * timing, such as a run of real processes that must catch a race. Each retry is listed in Jest's summary
 * (`.ci/summary-reporter.mjs`), so that a test that gets flakier is noticed.
 */
export function retryTest<Result>(attemptsMax: number, attempt: () => Promise<Result>): Promise<Result> {
  const name = expect.getState().currentConcurrentTestName?.() ?? expect.getState().currentTestName;
  return retry(attempt, (error, attempts) => {
    if (attempts >= attemptsMax) return false;
    const [reason] = messageOf(error).split('\n');
    process.stderr.write(`RETRIED: ${name}: attempt ${attempts} of ${attemptsMax} failed: ${reason}\n`);
    return true;
  });
}
