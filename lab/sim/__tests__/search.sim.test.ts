/**
 * Checks that the simulator catches mutants by trying one seed after another, and that rerunning a failing
 * seed reproduces the failure.
 */
import { expect, test } from '@jest/globals';
import { mutantNamed } from '../../support/mutants.ts';
import { simulate } from '../sim-run.ts';

const short = { nodes: 5, durationMs: 12_000, rate: 40 };

/**
 * The number of seeds to try. It is generous, because any change to the Raft core can change which seed fails
 * first.
 */
const seedsMax = 60;
test.each([
  'votes-for-any-log',
  'commits-what-anyone-holds',
  'stale-reads',
  'votes-before-disk',
  'early-ack',
])('finds %s, and reproduces the failure with the same seed', async (name) => {
  const mutant = mutantNamed(name);
  for (let seed = 1; seed <= seedsMax; seed += 1) {
    const outcome = await simulate({ seed, ...short }, mutant);
    if (outcome.verdict !== 'fail') continue;
    const again = await simulate({ seed, ...short }, mutant);
    expect(again.finding).toEqual(outcome.finding);
    expect(again.digest).toBe(outcome.digest);
    return;
  }
  throw new Error(`${name} was not found in ${seedsMax} seeds`);
});
