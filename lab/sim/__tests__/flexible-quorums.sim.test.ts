/** Tests how a store that commits on half of its voters is judged, in virtual time. */
import { expect, test } from '@jest/globals';
import { judge } from '../../check/verdict.ts';
import { nodeSpec } from '../../cluster/node-spec.ts';
import { selectCases } from '../../conformance/cases/all-cases.ts';
import { splitsOf } from '../../formats/plan/generate/core-plans.ts';
import type { Plan } from '../../formats/plan/plan.ts';
import { run } from '../../run/run.ts';
import { labelOf } from '../../stages/checks/reported-check.ts';
import { clusterPlans } from '../../stages/search/cluster-plans.ts';
import { mutantNamed } from '../../support/mutants.ts';
import { runCasesInVirtualTime } from '../conformance.ts';
import { ReducedStore } from '../testdata/reduced-store.ts';
import { realConditions } from '../world/conditions.ts';
import { asStore } from '../testdata/as-store.ts';

test.each([
  ['commits-with-half', true, 'two-of-four-commit-nothing', 'advice'],
  ['commits-with-half', true, 'learners-do-not-commit', 'advice'],
  ['commits-with-half', true, 'leaving-leader-does-not-count', 'advice'],
  ['commits-with-half', false, 'two-of-four-commit-nothing', 'failed'],
  ['commits-with-half', false, 'learners-do-not-commit', 'failed'],
  ['commits-with-learners', true, 'learners-do-not-commit', 'failed'],
  ['commits-what-anyone-holds', true, 'two-of-five-commit-nothing', 'failed'],
])('%s, with hasAdapter %s, ends %s as %s', async (mutant, hasAdapter, name, outcome) => {
  const results = await runCasesInVirtualTime({
    seed: 1,
    mutant: mutantNamed(mutant),
    cases: selectCases(name),
    wrapCluster: (cluster) => (hasAdapter ? asStore(cluster) : cluster),
  });
  expect(results.map(labelOf)).toEqual([outcome]);
});

async function unpassed(plan: Plan, mutant?: string): Promise<string[]> {
  await using cluster = new ReducedStore(
    {
      ...plan,
      conditions: realConditions,
      checksInvariants: false,
      mutant: mutant === undefined ? undefined : mutantNamed(mutant),
    },
    { reports: ['role', 'term', 'leader'], features: ['membership'] },
  );
  const source = { kind: 'command', argv: ['core'] } as const;
  const { history } = await run({
    plan,
    createCluster: () => Promise.resolve(cluster),
    clusterOptions: { runId: 'run', source, logDirectory: '', env: {}, readyTimeoutMs: 10_000 },
    openHistory: () => ({ append: () => undefined, close: () => Promise.resolve() }),
    signal: new AbortController().signal,
    virtualClock: cluster.clock,
  });
  return judge({ plan, history }).properties.flatMap(({ name, outcome }) =>
    outcome === 'passed' ? [] : name,
  );
}

async function splitPlans(seed: number): Promise<Map<string, Plan>> {
  const { limits } = await clusterPlans(nodeSpec({}));
  const splits = splitsOf({ ...limits, kinds: ['partition', 'latency', 'kill', 'membership'] }, 3);
  return new Map(splits.map(({ name, planOf }, at) => [name, planOf(10 * seed + at)]));
}

test.each([1, 2, 3])('a correct store passes the splits of seed %i', async (seed) => {
  for (const [name, plan] of await splitPlans(seed)) expect([name, await unpassed(plan)]).toEqual([name, []]);
});

test('a commit on half is harmless in an even split, and loses a write if an addition has made the size even', async () => {
  const results = new Map<string, string[]>();
  for (const [name, plan] of await splitPlans(1))
    results.set(name, await unpassed(plan, 'commits-with-half'));
  expect(results.get('split/even')).toEqual([]);
  const additions = [...results].filter(([name]) => name.startsWith('split/addition-to-even'));
  expect(additions.flatMap(([, failed]) => failed)).toContain('linearizable');
});
