import { expect, test } from '@jest/globals';
import { cutBetween, RunBuilder } from '../../check/testdata/run-builder.ts';
import { judge } from '../../check/verdict.ts';
import type { PooledRun } from '../pool/cluster-pool.ts';
import { nodeSpec } from '../../cluster/node-spec.ts';
import { Agenda } from './agenda.ts';
import { clusterPlans } from './cluster-plans.ts';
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

test("a store's commit on half of its voters is advice, and aims the search", async () => {
  const voters = ['n1', 'n2', 'n3', 'n4'];
  const fault = { kind: 'partition', shape: 'isolate', target: 'n1', cut: 'close' } as const;
  const run = new RunBuilder({ nodes: voters, voters })
    .observe(0, { f: 'setup', value: { hasAdapter: true, declares: [] } })
    .allUp(1)
    .step(100, 900, 's', fault, { rules: cutBetween(['n1', 'n2'], ['n3', 'n4']) })
    .write('a', { process: 0, from: 200, to: 210 })
    .build();
  const agenda = new Agenda(await clusterPlans(nodeSpec({})), { firstSeed: 1, hasCore: true });
  const episodes = new Episodes(3);
  const ended = { plan: run.plan, hasFormed: true, judge: () => Promise.resolve(judge(run)) };
  expect((await episodes.judge(ended as PooledRun, agenda))?.verdict).not.toBe('fail');
  expect(Object.keys(episodes.advice)).toEqual(['halves']);
  expect(agenda.next(false)?.core?.name).toMatch(/^split\//);
});
