/** Verifies rules-power.md: each mutant listed as found still fails the test case in its row. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from '@jest/globals';
import { mutantNamed, mutants } from '../../lab/support/mutants.ts';
import { allCases as all } from '../../lab/conformance/cases/all-cases.ts';
import { runCasesInVirtualTime } from '../../lab/sim/conformance.ts';

const page = readFileSync(join(import.meta.dirname, '../../bench/results/rules-power.md'), 'utf8');
const cells = page
  .split('\n')
  .filter((line) => line.startsWith('| `'))
  .map((line) => line.split('|').map((cell) => cell.trim().replaceAll('`', '')));
const [found, missed] = [cells.filter(({ length }) => length > 5), cells.filter(({ length }) => length <= 5)];

describe('rules-power.md', () => {
  test('lists every mutant once, and gives a reason for each undetected one', () => {
    const named = cells.map(([, mutant]) => mutant).toSorted();
    expect(named).toEqual(mutants.map(({ name }) => name).toSorted());
    expect(missed.filter((row) => row.some((cell) => cell.startsWith('unknown')))).toEqual([]);
  });

  test.each(
    found.map(([, mutant = '', , , , testCase = '']) => ({
      mutant,
      testCase,
    })),
  )('$mutant fails $testCase', async ({ mutant, testCase }) => {
    const cases = all.filter(({ name }) => name === testCase);
    const results = await runCasesInVirtualTime({ seed: 1, mutant: mutantNamed(mutant), cases });
    expect(results.map(({ outcome }) => outcome)).toEqual(['failed']);
  });
});
