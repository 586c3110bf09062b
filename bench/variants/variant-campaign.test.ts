import { expect, test } from '@jest/globals';
import { casesWithoutCrashPoints } from '../../lab/conformance/cases/all-cases.ts';
import { mutantNamed } from '../../lab/support/mutants.ts';
import { withVariants } from '../../lab/sim/reference/changed-node.ts';
import { checkCombination, searchCaseName } from './check-combination.ts';
import { casesOf, runVariantCampaign } from './variant-campaign.ts';
import { addResult, describeAccusation, emptyTally, exitCodeOfTally } from './variant-tally.ts';

test('an accusation is reduced to the variants that cause it, and is reported once', async () => {
  const culprits = ['no-no-op', 'waits-for-disk'];
  // The two variants together stand for a node that a test case fails.
  const nodeWith = (names: readonly string[]) =>
    culprits.every((name) => names.includes(name)) ? mutantNamed('votes-twice') : withVariants(names);
  const variants = ['no-no-op', 'no-pre-vote', 'no-pipelining', 'waits-for-disk', 'snapshots-often'];
  const task = { seed: 1, variants, cases: ['one-vote'], known: [] };
  const result = await checkCombination(task, nodeWith);
  expect(result.accusations).toMatchObject([{ testCase: 'one-vote', variants: culprits, failsAlone: true }]);

  const tally = emptyTally({});
  expect(addResult(tally, result).map((each) => describeAccusation(each, {}).split('\n  ')[1])).toEqual([
    'make variants FIRST_SEED=1 COMBINATIONS=1 VARIANT=no-no-op,waits-for-disk ONLY=one-vote',
  ]);
  expect(
    addResult(tally, await checkCombination({ ...task, seed: 2, known: tally.accusations }, nodeWith)),
  ).toEqual([]);
  expect(tally.accusedSeeds).toEqual([1, 2]);
  expect(exitCodeOfTally(tally)).toBe(1);
});

test('a campaign is inconclusive if it checked nothing on a combination', () => {
  const tally = emptyTally({});
  expect(exitCodeOfTally(tally)).toBe(3);
  addResult(tally, { seed: 1, outcomes: [['a', 'passed']], accusations: [] });
  expect(exitCodeOfTally(tally)).toBe(0);
  addResult(tally, {
    seed: 2,
    outcomes: [
      ['a', 'skipped'],
      ['b', 'inconclusive'],
    ],
    accusations: [],
  });
  expect(exitCodeOfTally(tally)).toBe(3);
});

test('consecutive samples cover every test case, and each includes the search', () => {
  const sample = 50;
  const samples = Array.from({ length: Math.ceil(casesWithoutCrashPoints.length / sample) }, (_, at) =>
    casesOf(7 + at, { sample }),
  );
  expect(new Set(samples.flat())).toEqual(new Set(casesOf(7, {})));
  for (const cases of samples) expect([cases.length, cases.at(-1)]).toEqual([sample + 1, searchCaseName]);
});

test('an unknown test case, or earlier results of other flags, is a usage error', async () => {
  const runs = { firstSeed: 1, seeds: 1 };
  const save = () => undefined;
  await expect(
    runVariantCampaign(runs, { only: 'one-vot' }, { earlier: undefined, save }),
  ).rejects.toMatchObject({
    code: 'usage',
  });
  await expect(
    runVariantCampaign(runs, {}, { earlier: emptyTally({ sample: 5 }), save }),
  ).rejects.toMatchObject({ code: 'usage' });
});

test.each([
  {
    behaviour: 'appends an entry after the committed write',
    seed: 400171,
    variants: ['no-op-after-commit', 'resends-unacknowledged', 'replicates-on-heartbeat'],
    testCase: 'read-index-covers-later-commits',
  },
])('a node that $behaviour passes', async ({ seed, variants, testCase }) => {
  const { outcomes } = await checkCombination({ seed, variants, cases: [testCase], known: [] });
  expect(outcomes).toEqual([[testCase, 'passed']]);
});

test('a node that has a newer log than the candidate may refuse its vote in silence', async () => {
  const variants = ['tight-timeouts', 'no-pre-vote', 'repeats-vote-requests', 'refuses-votes-silently'];
  const testCase = 'refusal-leaves-vote-free';
  const { outcomes } = await checkCombination({ seed: 3, variants, cases: [testCase], known: [] });
  expect(outcomes).toEqual([[testCase, 'inconclusive']]);
});
