/**
 * In virtual time, each test case gets a runner of its own. A shared runner would reuse its clusters, whose clocks and
 * random numbers depend on earlier test cases.
 */
import type { TestCase } from '../../conformance/harness/test-case.ts';
import type { ProbedProfile } from '../../conformance/runner/node-profiles.ts';
import type { TestResult } from '../../conformance/runner/test-result.ts';
import type { TestRunner, TestRunOptions } from '../../conformance/runner/test-runner.ts';
import { nextTurn } from '../world/virtual-time.ts';

/** Runs a test case on a new runner, with the profile that another has probed. Resolves with undefined if it is interrupted. */
export async function runWithProfile(
  runner: TestRunner,
  profile: ProbedProfile,
  testCase: TestCase,
  { signal, expected }: Pick<TestRunOptions, 'signal' | 'expected'>,
): Promise<TestResult | undefined> {
  // Lets the process handle Ctrl-C.
  await nextTurn();
  runner.profiles.adoptStandard(profile);
  const result = await runner.run(testCase, { signal, expected });
  return signal?.aborted === true ? undefined : result;
}
