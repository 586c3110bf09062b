import { expect, test } from '@jest/globals';
import { generatePlan } from '../../formats/plan/generate/generate-plan.ts';
import { scenarioPlan } from '../../formats/plan/scenario/scenario-file.ts';
import { savedHeader } from '../../formats/plan/scenario/shrunk.ts';
import { withKind } from '../shrink/failure-kind.ts';
import type { PooledRun } from './cluster-pool.ts';
import { decideCopies } from './run-copies.ts';

const base = generatePlan({ seed: 1, nodes: 3, durationMs: 1, kinds: [], rate: 1 });
const exitCodes: Record<string, number> = { pass: 0, fail: 1, undecided: 3 };

/** @param script the verdict of each copy, which may also be `cancelled` or `unformed` */
async function decide(copies: number, script: readonly string[]) {
  const left = [...script];
  const run = () => {
    const [verdict = '', how] = (left.shift() ?? '').split(' ');
    return Promise.resolve({
      wasCancelled: how === 'cancelled',
      hasFormed: how !== 'unformed',
      isFirst: false,
      judge: () => Promise.resolve({ verdict, exitCode: exitCodes[verdict], facts: { history: [] } }),
      discard: () => Promise.resolve(),
    } as unknown as PooledRun);
  };
  const pool = { run, admits: () => true, stop: () => undefined, running: 0 };
  const plan = scenarioPlan(`copies ${copies}\nwrite x`, 'copies.scenario', base);
  const { decisive } = await decideCopies(pool, { signal: new AbortController().signal }, plan);
  expect(left).toEqual([]);
  return (await decisive?.judge())?.verdict;
}

test.concurrent.each([
  ['most have passed', 3, ['pass', 'undecided', 'pass'], 'pass'],
  ['only half have passed', 4, ['pass', 'undecided', 'undecided', 'pass'], 'undecided'],
  ['one has failed', 3, ['pass', 'fail'], 'fail'],
  ['a cancelled one has violated safety', 3, ['pass', 'fail cancelled'], 'fail'],
  [
    'those that were cancelled or did not form are repeated',
    2,
    ['pass cancelled', 'fail unformed', 'pass', 'pass'],
    'pass',
  ],
  ['most never form', 2, ['pass', 'fail unformed', 'fail unformed', 'fail unformed'], undefined],
])('the verdict of copies when %s', async (_, copies, script, verdict) => {
  expect(await decide(copies, script)).toBe(verdict);
});

test.concurrent.each([
  ['goes on until it has its own', 5, ['alive', 'quorum'], 'quorum'],
  ['still fails if its own does not come', 3, ['alive', 'pass', 'pass'], 'alive'],
  ['gives up after a few', 20, Array.from({ length: 8 }, () => 'alive'), 'alive'],
])('after another failure, a saved scenario %s', async (_, copies, script, reported) => {
  const left = [...script];
  const run = () => {
    const name = left.shift();
    const judgement = {
      verdict: name === 'pass' ? 'pass' : 'fail',
      properties: [{ name, outcome: 'failed', evidence: [] }],
      facts: { phases: new Map([['faults', {}]]) },
    };
    const ended = {
      hasFormed: true,
      judge: () => Promise.resolve(judgement),
      discard: () => Promise.resolve(),
    };
    return Promise.resolve(ended as unknown as PooledRun);
  };
  const pool = { run, admits: () => true, stop: () => undefined, running: 0 };
  const text = withKind(savedHeader, 'quorum', `copies ${copies}\nwrite x`);
  const signal = new AbortController().signal;
  const { decisive, hasFailed } = await decideCopies(
    pool,
    { signal },
    scenarioPlan(text, 'a.scenario', base),
  );
  expect([left, hasFailed, (await decisive?.judge())?.properties[0]?.name]).toEqual([[], true, reported]);
});
