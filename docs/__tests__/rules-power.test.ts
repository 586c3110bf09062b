/** Verifies bench/results/rules-power.json: each mutant still fails the test case that is recorded for it. */
import { readFileSync } from 'node:fs';
import { describe, expect, test } from '@jest/globals';
import { mutantNamed, mutants } from '../../lab/support/mutants.ts';
import { allCases as all } from '../../lab/conformance/cases/all-cases.ts';
import { whyMissed, type FailingCases } from '../../bench/mutants/conformance-table.ts';
import { runCasesInVirtualTime } from '../../lab/sim/conformance.ts';

const file = new URL('../../bench/results/rules-power.json', import.meta.url);
const recorded = JSON.parse(readFileSync(file, 'utf8')) as FailingCases;
const rows = Object.entries(recorded).map(([mutant, testCase]) => ({ mutant, testCase }));

describe('rules-power.json', () => {
  test('lists every mutant once, and gives a reason for each undetected one', () => {
    const named = Object.keys(recorded).toSorted();
    expect(named).toEqual(mutants.map(({ name }) => name).toSorted());
    expect(rows.filter(({ mutant, testCase }) => (testCase ?? whyMissed(mutant)) === undefined)).toEqual([]);
  });

  test.each(rows.filter(({ testCase }) => testCase !== null))(
    '$mutant fails $testCase',
    async ({ mutant, testCase }) => {
      const cases = all.filter(({ name }) => name === testCase);
      const results = await runCasesInVirtualTime({ seed: 1, mutant: mutantNamed(mutant), cases });
      expect(results.map(({ outcome }) => outcome)).toEqual(['failed']);
    },
  );
});
