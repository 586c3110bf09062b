/**
 * Checks that mutants.md lists every mutant, and that the mutants that were detected quickly are still
 * detected. `mutants.long.test.ts` reruns all mutants.
 */
import { describe, expect, test } from '@jest/globals';
import { mutants } from '../lab/support/mutants.ts';
import { outOfReach } from '../lab/sim/campaign/out-of-reach.ts';
import { findable, checkThatCatches, misses, rows } from './testing/mutants-page.ts';

/** Only mutants detected within this much virtual time are rerun here, which keeps the test fast. */
const quickSecondsMax = 3;
const detectedQuickly = findable.filter(({ seconds }) => seconds <= quickSecondsMax);

describe('mutants.md', () => {
  test('names every mutant once', () => {
    const named = [...rows.map(({ mutant }) => mutant), ...misses].sort();
    expect(named).toEqual(mutants.map(({ name }) => name).sort());
  });

  test('gives a reason for every undetected mutant', () => {
    expect(misses.filter((mutant) => outOfReach[mutant] === undefined)).toEqual([]);
  });

  test.each(detectedQuickly)('$mutant is caught', async (row) => {
    expect(await checkThatCatches(row)).toBeDefined();
  });
});
