/**
 * In virtual time, each test case gets a runner of its own. A shared runner would reuse its clusters, whose clocks and
 * random numbers depend on earlier test cases.
 */
import type { TestCase } from '../../conformance/harness/test-case.ts';
import type { ProbedProfile } from '../../conformance/runner/node-profiles.ts';
import { runSuite, type SuiteOptions } from '../../conformance/runner/run-suite.ts';
import type { TestResult } from '../../conformance/runner/test-result.ts';
import type { TestRunner } from '../../conformance/runner/test-runner.ts';
import { nextTurn } from '../world/virtual-time.ts';

/** @param run resolves with undefined if it is interrupted */
export async function* runInTurn(
  cases: readonly TestCase[],
  signal: AbortSignal,
  run: (testCase: TestCase) => Promise<TestResult | undefined>,
): AsyncGenerator<TestResult> {
  for (const testCase of cases) {
    // Lets the process handle Ctrl-C.
    await nextTurn();
    const result = signal.aborted ? undefined : await run(testCase);
    if (result === undefined) return;
    yield result;
  }
}

/** Runs a test case on a new runner, with the profile that another has probed. */
export async function runWithProfile(
  runner: TestRunner,
  profile: ProbedProfile,
  testCase: TestCase,
  options: SuiteOptions,
): Promise<TestResult | undefined> {
  runner.profiles.adoptStandard(profile);
  for await (const result of runSuite(runner, [testCase], options)) return result;
  return undefined;
}
