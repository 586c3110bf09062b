/** The other storage bugs against their crash points, and every crash state. */
import { expect, test } from '@jest/globals';
import { retryTest } from '../../support/testing/retry-test.ts';
import { correct, attemptsMax, runCase, bugs, testBugs } from './testdata/crash-tests.ts';

testBugs(bugs.toSpliced(2, 1));

test('--thorough tries every crash state', () =>
  retryTest(attemptsMax, async () => {
    const { result } = await runCase(correct, 'crash-in-truncation', '--thorough');
    expect(result?.examined?.crashStates).toBeGreaterThan(2);
    expect(result?.examined?.crashStatesTried).toBe(result?.examined?.crashStates);
  }));
