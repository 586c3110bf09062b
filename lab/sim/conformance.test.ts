/** One sweep of all test cases over the reference node. */
import { writeFileSync } from 'node:fs';
import { expect, test } from '@jest/globals';
import { caseDurations } from '../conformance/fixture/case-order.ts';
import { exitCodeOfCases } from '../conformance/fixture/suite-result.ts';
import type { CaseResult } from '../conformance/fixture/case-result.ts';
import { selectCases, knownCases } from '../conformance/cases/all-cases.ts';
import { labelOf } from '../stages/checks/reported-check.ts';
import { runCasesInVirtualTime } from './conformance.ts';

test('the reference node passes every test case, and those with crash points are skipped', async () => {
  const results = await runCasesInVirtualTime({ seed: 1, cases: knownCases });
  const hasCrashPoints = ({ testCase }: CaseResult): boolean => testCase.crashPlan !== undefined;
  expect(results.filter((result) => !hasCrashPoints(result) && labelOf(result) !== 'passed')).toEqual([]);
  expect(results.filter(hasCrashPoints)).toMatchObject(
    selectCases('crash-consistency').map(() => ({ outcome: 'skipped', cause: 'disk-faults' })),
  );
  expect(results).toHaveLength(knownCases.length);
  expect(exitCodeOfCases(results)).toBe(0);
  expectListedDurations(results.filter((result) => !hasCrashPoints(result)));
});

/** The durations only decide the order of the test cases, so a factor of two is close enough. */
function expectListedDurations(results: readonly CaseResult[]): void {
  const measured = results
    .map(({ testCase, ms }) => [testCase.name, Math.ceil(ms / 100) / 10] as const)
    .toSorted(([a], [b]) => a.localeCompare(b, 'en'));
  if (process.env.GOLDEN === 'rewrite') {
    const file = new URL('../conformance/fixture/case-durations.json', import.meta.url);
    writeFileSync(file, `${JSON.stringify(Object.fromEntries(measured), null, 2)}\n`);
    return;
  }
  expect(Object.keys(caseDurations)).toEqual(measured.map(([name]) => name));
  // An election more or less, which is a matter of chance, adds or saves up to a second.
  const isFarOff = (a: number, b: number): boolean => Math.max(a, b) > 2 * Math.min(a, b) + 1;
  expect(measured.filter(([name, seconds]) => isFarOff(seconds, caseDurations[name] ?? 0))).toEqual([]);
}
