import { expect, test } from '@jest/globals';
import { RunBuilder } from '../../check/testdata/run-builder.ts';
import { judge } from '../../check/verdict.ts';
import type { PooledRun } from '../pool/cluster-pool.ts';
import { Episodes } from './episodes.ts';

test.each([
  ['a', 'fail'],
  ['b', undefined],
])('an episode that reads %s before the deadline cancels it has the verdict %s', async (value, verdict) => {
  const at = (from: number) => ({ process: 0, node: 'n1', from, to: from + 5 });
  const run = new RunBuilder().allUp(1).write('a', at(10)).write('b', at(20)).read(value, at(30)).build();
  const ended = {
    plan: run.plan,
    wasCancelled: true,
    hasFormed: true,
    judge: () => Promise.resolve(judge(run)),
  };
  expect((await new Episodes(3).judge(ended as PooledRun))?.verdict).toBe(verdict);
});
