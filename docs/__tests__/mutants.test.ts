/** Checks that bench/results/mutants.json lists every mutant. `mutants.sim.test.ts` reruns them. */
import { describe, expect, test } from '@jest/globals';
import { mutants } from '../../lab/support/mutants.ts';
import { outOfReach } from '../../bench/mutants/out-of-reach.ts';
import { misses, rows } from './testing/mutants-page.ts';

describe('mutants.json', () => {
  test('names every mutant once', () => {
    const named = [...rows.map(({ mutant }) => mutant), ...misses].sort();
    expect(named).toEqual(mutants.map(({ name }) => name).sort());
  });

  test('gives a reason for every undetected mutant', () => {
    expect(misses.filter((mutant) => outOfReach[mutant] === undefined)).toEqual([]);
  });
});
