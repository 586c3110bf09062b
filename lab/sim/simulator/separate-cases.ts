/**
 * In virtual time, each test case gets a fixture of its own. A shared fixture would reuse its clusters, whose clocks and
 * random numbers depend on earlier test cases.
 */
import type { TestCase } from '../../conformance/harness/test-case.ts';
import type { ProbedProfile } from '../../conformance/fixture/node-profiles.ts';
import type { CaseResult } from '../../conformance/fixture/case-result.ts';
import type { CaseFixture, FixtureRunOptions } from '../../conformance/fixture/case-fixture.ts';
import { nextTurn } from '../world/virtual-time.ts';

/** Runs a test case on a new fixture, with the profile that another has probed. Resolves with undefined if it is interrupted. */
export async function runWithProfile(
  fixture: CaseFixture,
  profile: ProbedProfile,
  testCase: TestCase,
  { signal, expected }: Pick<FixtureRunOptions, 'signal' | 'expected'>,
): Promise<CaseResult | undefined> {
  // Lets the process handle Ctrl-C.
  await nextTurn();
  fixture.profiles.adoptStandard(profile);
  const result = await fixture.run(testCase, { signal, expected });
  return signal?.aborted === true ? undefined : result;
}
