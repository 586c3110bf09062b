/** Searches and shrinks many seeds in real time. */
import { expect, test } from '@jest/globals';
import { readReproducer } from '../../../conformance/reproducer/reproducer.ts';
import { retryIf, retryTest } from '../../../support/testing/retry-test.ts';
import { searchMsMax, file, fuzz, testReferenceFor } from './testdata/fuzz-stage-tests.ts';

testReferenceFor(60_000);

test('a failure is shrunk to a reproducer', () =>
  retryTest(3, async () => {
    const { failure } = await fuzz(searchMsMax, 'forgets-log');
    // In real time, a plan can fail by luck, and none of the smaller ones then fails again.
    retryIf(failure?.run === `seed-${failure?.seed}`, 'no smaller plan failed');
    expect(failure?.run).toContain('shrunk');
    expect((await readReproducer(file)).steps).not.toEqual([]);
  }));
