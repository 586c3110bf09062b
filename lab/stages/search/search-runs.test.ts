import { setImmediate as nextTurn } from 'node:timers/promises';
import { expect, test } from '@jest/globals';
import type { PropertyResult } from '../../check/property.ts';
import { exitCodeOf, inconclusiveStage, type CheckedRun } from '../result.ts';
import { searchRuns } from './search-runs.ts';
import type { Search, Searcher } from './search.ts';

/** @param script each seed's run: `pass`, `undecided`, or the property that fails. Later seeds end sooner. */
async function search(script: readonly string[], host: Partial<Searcher> = {}, options: Search = {}) {
  const [started, reported] = [[] as number[], [] as number[]];
  let isClosed = false;
  const searcher: Searcher = {
    ...{ firstSeed: 0, ms: Infinity, runsMin: 1, lanes: 1, requiresEach: true },
    close: () => Promise.resolve(void (isClosed = true)),
    async run(seed) {
      started.push(seed);
      for (let turn = seed; turn < script.length; turn += 1) await nextTurn();
      const name = script[seed] ?? '';
      const verdict = name === 'pass' || name === 'undecided' ? name : 'fail';
      const report = () => {
        reported.push(seed);
        return Promise.resolve({ ...inconclusiveStage(name, 'node', ''), evidence: {} as CheckedRun });
      };
      return {
        seed,
        verdict,
        doubt: name === 'pass' ? undefined : name,
        failed: [{ name } as PropertyResult],
        expected: [],
        examined: {},
        work: 10,
        report,
      };
    },
    ...host,
  };
  const result = await searchRuns(
    searcher,
    { seeds: script.length, ...options },
    new AbortController().signal,
  );
  expect(isClosed).toBe(true);
  const { passed, runs } = result.evidence;
  return { started, reported, exitCode: exitCodeOf(result), passed, runs: runs.length };
}

test('a failure is shown while the other runs are still ending', async () => {
  const order: string[] = [];
  await search(['', ''], {
    lanes: 2,
    async run(seed, { cancelled }) {
      if (seed === 1) {
        await new Promise((resolve) => cancelled.addEventListener('abort', resolve));
        await nextTurn();
        return void order.push('ended');
      }
      return {
        ...{ seed, verdict: 'fail', doubt: 'lost', failed: [], expected: [], examined: {} },
        preview: () => Promise.resolve(void order.push('shown')),
        report: () => Promise.resolve({ ...inconclusiveStage('', 'node', ''), evidence: {} as CheckedRun }),
      };
    },
  });
  expect(order).toEqual(['shown', 'ended']);
});

const all: Search = { kindOf: ([first]) => first?.name ?? '' };

test.each([1, 2, 5])('with %i lanes, the lowest failed seed is reported', async (lanes) => {
  expect(await search(['pass', 'undecided', 'alive', 'quorum', 'pass'], { lanes })).toMatchObject({
    reported: [2],
    passed: 1,
  });
});

test.each([1, 3])('with %i lanes, the seed that spends the budget of work is the last', async (lanes) => {
  expect(await search(['pass', 'pass', 'alive'], { lanes }, { workMax: 15 })).toMatchObject({
    reported: [],
    passed: 2,
  });
});

test('no run starts after a failure', async () => {
  expect((await search(['alive', 'pass'])).started).toEqual([0]);
});

test('a search for all failures reports the first of each kind', async () => {
  expect((await search(['alive', 'pass', 'alive', 'quorum'], { lanes: 2 }, all)).reported).toEqual([0, 3]);
});

test.each([{}, all])(
  'an inconclusive run decides the search, unless load may explain it',
  async (options) => {
    expect(await search(['pass', 'undecided', 'pass'], {}, options)).toMatchObject({
      reported: [1],
      exitCode: 3,
    });
    expect(await search(['pass', 'undecided'], { requiresEach: false }, options)).toMatchObject({
      reported: [],
      exitCode: 0,
    });
  },
);

test('the least number of runs starts although the time is up', async () => {
  expect((await search(['pass', 'pass', 'pass'], { ms: 0, runsMin: 2, lanes: 3 })).started).toEqual([0, 1]);
});

test('an error in a run ends the search', async () => {
  await expect(
    search(['pass', 'pass'], { lanes: 2, run: () => Promise.reject(new Error('no engine')) }),
  ).rejects.toThrow('no engine');
});

test('a search for all failures stores each at once, and reports them although a later run throws', async () => {
  const [kept, errors] = [[] as string[], [] as unknown[]];
  const failure = { verdict: 'fail', doubt: 'alive', expected: [], examined: {} } as const;
  const result = await search(
    ['alive', 'pass'],
    {
      onError: (error) => errors.push(error),
      run: (seed) =>
        seed === 0
          ? Promise.resolve({
              ...failure,
              seed,
              failed: [{ name: 'alive' } as PropertyResult],
              keep: () => Promise.resolve(kept.push('stored')),
              report: () =>
                Promise.resolve({
                  ...inconclusiveStage(kept.join(), 'node', ''),
                  evidence: {} as CheckedRun,
                }),
            })
          : Promise.reject(new Error(kept.join())),
    },
    all,
  );
  expect(errors).toEqual([new Error('stored')]);
  expect(result.runs).toBe(1);
});

test('without admission, one run at a time still goes on', async () => {
  expect(
    await search(['pass', 'pass', 'alive', 'pass'], { lanes: () => false, order: 'completion' }),
  ).toMatchObject({ started: [0, 1, 2], reported: [2] });
});
