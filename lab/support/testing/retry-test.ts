import { expect } from '@jest/globals';
import { retry } from '../retry.ts';

class RetryableError extends Error {}

/**
 * Ends the current attempt of `retryTest` if the condition holds. Use it only for outcomes that real timing can
 * cause: an inconclusive verdict, or a missed bug. A failure of a correct node must never be retried.
 */
export function retryIf(condition: boolean, reason: string): void {
  if (condition) throw new RetryableError(reason);
}

/**
 * Runs `attempt` again if it calls for that with `retryIf`, at most `attemptsMax` times in all. Any other error, such
 * as a failed assertion, fails the test at once. Each retry is listed in Jest's summary (`tools/test/reporter.ts`),
 * so that a test that gets flakier is noticed.
 */
export function retryTest<Result>(
  attemptsMax: number,
  attempt: () => Result | Promise<Result>,
): Promise<Result> {
  const name = expect.getState().currentConcurrentTestName?.() ?? expect.getState().currentTestName;
  return retry(
    async () => attempt(),
    (error, attempts) => {
      if (!(error instanceof RetryableError) || attempts >= attemptsMax) return false;
      const [reason] = error.message.split('\n');
      process.stderr.write(`RETRIED: ${name}: attempt ${attempts} of ${attemptsMax} failed: ${reason}\n`);
      return true;
    },
  );
}
