/** Fuzzing with real processes. */
import { expect, test } from '@jest/globals';
import { existsSync } from 'node:fs';
import { referencedRun } from '../../../conformance/reproducer/run-reference.ts';
import { searchMsMax, file, fuzz, testReferenceFor } from './testdata/fuzz-stage-tests.ts';

testReferenceFor(4_000);

test('fuzzing that is interrupted before its first run is no pass', async () => {
  expect(await fuzz(searchMsMax, undefined, { signal: AbortSignal.abort() })).toHaveProperty('skipped');
});

test('a failure can be replayed, even if its shrinking is interrupted', async () => {
  const interrupt = new AbortController();
  const { failure } = await fuzz(searchMsMax, 'forgets-log', {
    signal: interrupt.signal,
    logLine: (_, kind) => kind === 'progress' && interrupt.abort(),
  });
  expect(failure).toMatchObject({ isUnconfirmed: true, run: `seed-${failure?.seed}` });
  expect(failure?.transcript).not.toEqual([]);
  expect(existsSync(`${await referencedRun(file)}/plan.json`)).toBe(true);
});
