import { expect, test } from '@jest/globals';
import { seededRandom } from '@raft-lab/workloads';
import { FlakyShrinker, type Simplification, type TrialOutcome } from './flaky-shrinker.ts';

const alphabet = 'abcdefghijklmnopqrst';
const seeds = [1, 2, 3, 4, 5, 6, 7, 8, 9, 10];
const has = (text: string, letters: string): boolean =>
  letters.split('').every((each) => text.includes(each));

interface Script {
  readonly chanceOf: (text: string) => number;
  readonly otherwise?: (text: string) => TrialOutcome;
  readonly guesses?: readonly string[];
  readonly lateAfter?: number;
  readonly isReliable?: (text: string) => boolean;
}

/** Shrinks the alphabet, eight runs at a time. An edit removes one letter. */
async function shrink(
  seed: number,
  { chanceOf, otherwise, guesses = [], lateAfter = 300, isReliable = () => true }: Script,
) {
  const luck = seededRandom(seed);
  let started = 0;
  const result = await new FlakyShrinker<string, Simplification>(
    alphabet,
    {
      keyOf: (text) => text,
      sizeOf: (text) => text.length + 4,
      guessesFrom: (text) => (text === alphabet ? guesses : []),
      editsOf: (text) => text.split('').map((name) => ({ name, risk: 0.2 })),
      edited: (text, edits) => edits.reduce((rest, { name }) => rest.replace(name, ''), text),
      isReliable: (text, { repeats }) => repeats > 0 && isReliable(text),
      run(text) {
        started += 1;
        return Promise.resolve(luck.chance(chanceOf(text)) ? 'same' : (otherwise?.(text) ?? 'none'));
      },
    },
    {
      lanes: 8,
      random: seededRandom(seed + 100),
      signal: new AbortController().signal,
      isLate: () => started >= lateAfter,
    },
  ).shrink();
  return { ...result, started };
}

async function candidatesOf(script: Script): Promise<string[]> {
  return (await Promise.all(seeds.map((seed) => shrink(seed, script)))).map(({ candidate }) => candidate);
}

test.each(seeds)('a failure that always repeats is shrunk to what it needs, with seed %i', async (seed) => {
  const { started, ...result } = await shrink(seed, { chanceOf: (text) => Number(has(text, 'cjq')) });
  expect(result).toMatchObject({ candidate: 'cjq', isMinimal: true, failures: result.runs });
  expect(started).toBeLessThan(150);
});

test('a pass is no proof that a part is needed', async () => {
  const candidates = await candidatesOf({ chanceOf: (text) => (has(text, 'cjq') ? 0.3 : 0) });
  expect(candidates.filter((text) => !has(text, 'cjq') || text.length > 7)).toEqual([]);
});

test('a part stays if the failure is rare without it', async () => {
  const chanceOf = (text: string): number => (has(text, 'cjq') ? 0.9 : has(text, 'cj') ? 0.05 : 0);
  expect(await candidatesOf({ chanceOf })).toEqual(seeds.map(() => 'cjq'));
});

test('a part stays if another failure often comes first without it', async () => {
  const candidates = await candidatesOf({
    chanceOf: (text) => (has(text, 'cj') ? 0.4 : 0),
    otherwise: (text) => (has(text, 'q') ? 'none' : 'other'),
  });
  expect(candidates.filter((text) => has(text, 'cjq')).length).toBeGreaterThanOrEqual(8);
});

test('a candidate that is not reliable gives way to a longer one', async () => {
  const candidates = await candidatesOf({
    chanceOf: (text) => (has(text, 'cjq') ? 0.9 : 0),
    isReliable: (text) => text.length > 3,
  });
  expect(candidates.filter((text) => text.length <= 3)).toEqual([]);
});

test('a good guess needs only a few runs', async () => {
  const script = { chanceOf: (text: string) => Number(has(text, 'cjq')), lateAfter: 12 };
  const candidates = await candidatesOf({ ...script, guesses: ['ab', 'cdjq', 'rst'] });
  expect(candidates).toEqual(seeds.map(() => 'cdjq'));
});

test('the first candidate stays if nothing fails again', async () => {
  expect(await shrink(1, { chanceOf: () => 0, guesses: ['ab'] })).toMatchObject({
    candidate: alphabet,
    failures: 1,
    repeats: 0,
  });
});
