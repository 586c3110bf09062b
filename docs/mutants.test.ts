/**
 * The page of mutants has a row or a reason for each, and those that were caught soon are caught again;
 * `mutants.long.test.ts` has them all.
 */
import { describe, expect, test } from '@jest/globals';
import { mutants } from '../lab/support/mutants.ts';
import { outOfReach } from '../lab/sim/campaign/out-of-reach.ts';
import { findable, finderOf, misses, rows } from './testing/mutants-page.ts';

/** Of virtual time: a run that is over by then takes a moment. */
const soonSeconds = 3;
const soon = findable.filter(({ seconds }) => seconds <= soonSeconds);

describe('the page of mutants', () => {
  test('names every mutant once', () => {
    const named = [...rows.map(({ mutant }) => mutant), ...misses].sort();
    expect(named).toEqual(mutants.map(({ name }) => name).sort());
  });

  test('says of none that nobody knows why it is not caught', () => {
    expect(misses.filter((mutant) => outOfReach[mutant] === undefined)).toEqual([]);
  });

  test.each(soon)('$mutant is caught', async (row) => {
    expect(await finderOf(row)).toBeDefined();
  });
});
