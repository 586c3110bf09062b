/** Shortens the replay of a test case in which an unfinished node made no progress. The replay decides nothing. */
import type { Harness } from '../harness/harness.ts';
import { Inconclusive } from '../harness/outcome.ts';
import type { TestCase } from '../harness/test-case.ts';
import { hasTimedOut } from './run-case.ts';
import type { TestResult } from './test-result.ts';

/** How much of the stall is replayed at least, in maximum election timeouts. */
const replayedTimeouts = 2;
const precondition = 'the replay runs to its end';

export function withShortStall(testCase: TestCase, failure: TestResult): TestCase {
  // With several orders, an earlier attempt could be ended instead of the one that failed.
  if (!hasTimedOut(failure) || testCase.races !== undefined) return testCase;
  const endEarly = async ({ time, settings }: Harness): Promise<never> => {
    const replayedMs = replayedTimeouts * settings.electionMs[1];
    await time.wait(failure.ms - time.livenessTimeoutMs + replayedMs - time.nowMs);
    throw new Inconclusive(precondition, 'it was ended early');
  };
  return {
    ...testCase,
    run: (harness) => Promise.race([testCase.run(harness), endEarly(harness)]),
  };
}

export function endedInStall(result: TestResult): boolean {
  return result.outcome === 'inconclusive' && result.precondition === precondition;
}
