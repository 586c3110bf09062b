import { expect, test } from '@jest/globals';
import type { Draft } from './draft.ts';
import { mostReliable } from './reliability.ts';
import type { Trials } from './trials.ts';

const short = { nodes: 3, lines: ['kill n1'] } as Draft;
const long = { nodes: 3, lines: ['write x', 'kill n1'] } as Draft;

test.each([
  [1, long],
  [2, short],
])('a shorter scenario must fail again more than once: %i', async (repeats, kept) => {
  const trials = {
    fails: () => Promise.resolve(false),
    recordOf: (draft: Draft) => ({ started: 6, runs: 4, failures: draft === short ? 1 + repeats : 1 }),
  } as unknown as Trials;
  expect(await mostReliable([short], long, trials, { lanes: 1 })).toBe(kept);
});
