/**
 * Checks in virtual time that a node's speed changes no verdict of the conformance tests.
 */
import { expect, test } from '@jest/globals';
import { casesWithoutCrashPoints, selectCases } from '../../conformance/cases/all-cases.ts';
import type { Harness } from '../../conformance/harness/harness.ts';
import type { TestCase } from '../../conformance/harness/test-case.ts';
import { labelOf } from '../../stages/checks/reported-check.ts';
import { mutantNamed } from '../../support/mutants.ts';
import { runCasesInVirtualTime } from '../conformance.ts';
import { sampled } from '../../support/testing/sampled.ts';

/**
 * Returns the named test cases, changed so that the harness is impatient: every wait below one second is a
 * thousand times shorter. The node then appears very slow.
 */
function hurried(names: readonly string[]): readonly TestCase[] {
  return names.flatMap(selectCases).map((testCase) => ({
    ...testCase,
    run(harness: Harness) {
      const [wait, within] = [harness.time.wait.bind(harness.time), harness.time.within.bind(harness.time)];
      const short = (ms: number): number => (ms < 1_000 ? ms / 1_000 : ms);
      harness.time.wait = (ms) => wait(short(ms));
      harness.time.within = (promise, ms) => within(promise, short(ms));
      return testCase.run(harness);
    },
  }));
}

test.each(
  sampled([
    ['early-ack', 'write-waits-for-majority'],
    ['stale-reads', 'read-confirms-leadership'],
    ['votes-before-disk', 'vote-waits-for-disk'],
    ['commits-earlier-terms', 'earlier-terms-not-counted'],
  ]),
)('%s fails %s even if it is slower than the harness expects', async (name, caseName) => {
  const results = await runCasesInVirtualTime({
    seed: 1,
    mutant: mutantNamed(name),
    cases: hurried([caseName]),
  });
  expect(results.map(({ outcome }) => outcome)).toEqual(['failed']);
});

test('a slow node passes the read index test cases', async () => {
  const names = casesWithoutCrashPoints.map(({ name }) => name).filter((name) => name.includes('read-index'));
  const results = await runCasesInVirtualTime({ seed: 1, cases: hurried(names) });
  expect(results.filter((result) => labelOf(result) !== 'passed')).toEqual([]);
});
