/** Tests, in virtual time, that a store's cache is not taken for a loss, and that a loss is not waited on. */
import { expect, test } from '@jest/globals';
import type { Endpoint } from '../../adapters/endpoint.ts';
import type { Judgement } from '../../check/verdict.ts';
import { checksNamed, checksOfSystems } from '../../conformance/api/catalogue.ts';
import type { ApiCheck } from '../../conformance/api/check.ts';
import { runOnCluster } from '../../conformance/api/shared-cluster.ts';
import type { ApiResult } from '../../conformance/api/api-result.ts';
import type { LocalReads } from '../../formats/history/history.ts';
import { adapterLimitMs } from '../../formats/history/limits.ts';
import { generatePlan } from '../../formats/plan/generate/generate-plan.ts';
import { scenarioPlan } from '../../formats/plan/scenario/scenario-file.ts';
import { examinedCluster } from '../../stages/testbed/examined-cluster.ts';
import { mutantNamed } from '../../support/mutants.ts';
import type { SimCluster } from '../cluster/sim-cluster.ts';
import { referenceCluster } from '../reference/reference-program.ts';
import { simulateReference } from '../sim-run.ts';
import { asStore } from '../testdata/as-store.ts';
import { realConditions } from '../world/conditions.ts';

const base = generatePlan({ seed: 1, nodes: 3, durationMs: 1_000, kinds: [], rate: 20 });
const overwrite = scenarioPlan('write x\nread x at all\nwrite x\nread x at all', 'a.scenario', base);

/** Makes each node repeat its response to a read of one of the keys for `cacheMs`. */
function cache(cluster: SimCluster, cacheMs: number, keys = /./): void {
  const endpoint = cluster.endpoint.bind(cluster);
  const cached = new Map<string, { response: Awaited<ReturnType<Endpoint['send']>>; untilNs: number }>();
  cluster.endpoint = (node, via) => ({
    async send(request) {
      const [, key] = /^\/registers\/(.*)/.exec(request.path) ?? [];
      if (request.method !== 'GET' || key === undefined || !keys.test(key))
        return endpoint(node, via).send(request);
      const hit = cached.get(`${node} ${key}`);
      if (hit !== undefined && hit.untilNs > cluster.clock.nowNs()) return hit.response;
      const response = await endpoint(node, via).send(request);
      const untilNs = cluster.clock.nowNs() + cacheMs * 1e6;
      if (response.status === 200) cached.set(`${node} ${key}`, { response, untilNs });
      return response;
    },
  });
}

async function judgeCache(cacheMs: number, localReads?: LocalReads, keys?: RegExp): Promise<Judgement> {
  const onCluster = (cluster: SimCluster): void => cache(asStore(cluster, { localReads }), cacheMs, keys);
  const setup = { plan: overwrite, conditions: realConditions };
  return (await simulateReference(undefined, setup, { onCluster })).judgement;
}

function harmsOf({ properties }: Judgement): unknown[] {
  const open = properties.filter(({ name, outcome }) => name === 'linearizable' && outcome !== 'passed');
  return [...new Set(open.flatMap(({ evidence }) => evidence.map(({ harm }) => harm)))];
}

test.each([5_000, 19_000])('a cache of %i ms passes with local reads', async (cacheMs) => {
  expect(await judgeCache(cacheMs, 'all')).toMatchObject({ verdict: 'pass' });
});

test('without the declaration, a cache causes a stale read, and no loss', async () => {
  expect(harmsOf(await judgeCache(5_000))).toEqual(['stale-read']);
});

test('a key that never shows its write has lost it', async () => {
  expect(harmsOf(await judgeCache(Infinity, 'all', /x$/))).toEqual(['lost-write']);
});

test('a store without a miss is read only once', async () => {
  const { verdict, facts } = await judgeCache(0, 'all');
  expect([verdict, facts.history.filter(({ f }) => f === 'read-again')]).toEqual(['pass', []]);
});

const clusterOptions = { ...base, ...examinedCluster, conditions: realConditions, checksInvariants: false };

async function resultsOf(cluster: SimCluster, checks: readonly ApiCheck[]): Promise<readonly ApiResult[]> {
  return (await runOnCluster(cluster, { checks })).results;
}

test('the API checks pass a cache', async () => {
  await using cluster = asStore(referenceCluster(clusterOptions), { localReads: 'all' });
  cache(cluster, 19_000);
  const results = await resultsOf(cluster, checksOfSystems);
  expect(results.filter(({ outcome }) => outcome === 'failed' || outcome === 'inconclusive')).toEqual([]);
});

test.each([undefined, 'all'] as const)(
  'with localReads %s, data that a restart has lost is a decided failure, before the limit for an election',
  async (localReads) => {
    await using cluster = referenceCluster({ ...clusterOptions, mutant: mutantNamed('forgets-log') });
    const checks = checksNamed(['restart-keeps-data']);
    const results = await resultsOf(asStore(cluster, { localReads }), checks);
    expect(cluster.clock.nowNs() / 1e6).toBeLessThan(adapterLimitMs);
    expect(results).toMatchObject([{ outcome: 'failed', isDecided: true }]);
  },
);
