/** The page about the power of the rules is true: each mutant on it fails its question again. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from '@jest/globals';
import { mutantNamed, mutants } from '../lab/support/mutants.ts';
import { questions as all } from '../lab/conformance/cases/all-cases.ts';
import { runCasesInVirtualTime } from '../lab/sim/rules.ts';

const page = readFileSync(join(import.meta.dirname, 'rules-power.md'), 'utf8');
const cells = page
  .split('\n')
  .filter((line) => line.startsWith('| `'))
  .map((line) => line.split('|').map((cell) => cell.trim().replaceAll('`', '')));
const [found, missed] = [cells.filter(({ length }) => length > 5), cells.filter(({ length }) => length <= 5)];

describe('the page of the rules', () => {
  test('has every mutant once, and the reason for each that is not found', () => {
    const named = cells.map(([, mutant]) => mutant).toSorted();
    expect(named).toEqual(mutants.map(({ name }) => name).toSorted());
    expect(missed.filter((row) => row.includes('not known'))).toEqual([]);
  });

  test.each(found.map(([, mutant = '', , , , question = '']) => ({ mutant, question })))(
    '$mutant fails $question',
    async ({ mutant, question }) => {
      const cases = all.filter(({ name }) => name === question);
      const answers = await runCasesInVirtualTime({ seed: 1, mutant: mutantNamed(mutant), cases });
      expect(answers.map(({ outcome }) => outcome)).toEqual(['failed']);
    },
  );
});
