/** Tests runs and API checks of stores with local reads or appends, in virtual time. */
import { expect, test } from '@jest/globals';
import { localReaders, simulateStore, storeEpisode } from '../testdata/local-reads.ts';
import type { Endpoint, EndpointRequest } from '../../adapters/endpoint.ts';
import { judge } from '../../check/verdict.ts';
import { checksOfSystems } from '../../conformance/api/catalogue.ts';
import { runOnCluster } from '../../conformance/api/shared-cluster.ts';
import { examinedCluster } from '../../stages/testbed/examined-cluster.ts';
import type { LocalReads } from '../../formats/history/history.ts';
import { generatePlan } from '../../formats/plan/generate/generate-plan.ts';
import { scenarioPlan } from '../../formats/plan/scenario/scenario-file.ts';
import { headline } from '../../results/report/headline.ts';
import { mutantNamed } from '../../support/mutants.ts';
import type { SimCluster } from '../cluster/sim-cluster.ts';
import { referenceCluster } from '../reference/reference-program.ts';
import { simulateReference } from '../sim-run.ts';
import { realConditions } from '../world/conditions.ts';
import { asStore } from '../testdata/as-store.ts';
import { seeds } from '../../support/testing/sampled.ts';

/** An episode may prove nothing, for example if too few of its operations succeed. */
const undecidedShareMax = 0.02;

function testLocalReaders(seeds: readonly number[]): void {
  test(`${seeds.length} episodes from seed ${seeds[0]} accuse no node that declares its local reads`, async () => {
    const open: { seed: number; verdict: string; message: string | undefined }[] = [];
    for (const seed of seeds) {
      const localReads = seed % 3 === 0 ? 'followers' : 'all';
      const { verdict, finding } = await simulateStore(
        localReaders[localReads],
        storeEpisode(seed),
        localReads,
      );
      if (verdict !== 'pass') open.push({ seed, verdict, message: finding?.message });
    }
    expect(open.filter(({ verdict }) => verdict !== 'undecided')).toEqual([]);
    expect(open.slice(undecidedShareMax * seeds.length)).toEqual([]);
  });
}

const base = generatePlan({ seed: 1, nodes: 3, durationMs: 1_000, kinds: [], rate: 20 });
const planOf = (text: string) => scenarioPlan(text, 'a.scenario', base);
const isolatedFollower = planOf('let a = follower\nwrite x\nisolate a\nwrite x\nread x at a');
const isolatedLeader = planOf(
  'let a = leader\nlet b = followers\nwrite x\nisolate a\nwait b leads\nwrite x at b\nread x at a',
);

function failures({ properties }: ReturnType<typeof judge>): string[] {
  return properties
    .filter(({ outcome }) => outcome !== 'passed')
    .map(({ name, evidence: [first] }) => `${name}: ${first?.harm ?? first?.signature ?? first?.summary}`);
}

testLocalReaders(
  seeds(
    Array.from({ length: 50 }, (_, at) => at + 1),
    500,
  ),
);

test('a stale read fails without the declaration, and the pass with it says what it allowed', async () => {
  const undeclared = await simulateStore(localReaders.all, isolatedFollower);
  expect(failures(undeclared.judgement)).toContain('linearizable: stale-read');
  const { judgement } = await simulateStore(localReaders.all, isolatedFollower, 'all');
  expect(failures(judgement)).toEqual([]);
  expect(headline(judgement).en).toMatch(/may be stale/);
});

test('a write that a minority acknowledged is found as a loss', async () => {
  const plan = planOf(
    'let a = leader\nlet b = followers\nisolate a\nwrite x at a\nwait b leads\nwrite y at b',
  );
  const { judgement } = await simulateStore(mutantNamed('early-ack'), plan, 'all');
  expect(failures(judgement)).toContain('linearizable: lost-write');
});

type Send = (request: EndpointRequest, node: string, own: Endpoint) => ReturnType<Endpoint['send']>;

/** Runs the plan on a store whose requests pass through `send`. */
async function altered(plan: typeof base, traits: object, send: Send, node = localReaders.all) {
  const onCluster = (cluster: SimCluster): void => {
    const endpoint = cluster.endpoint.bind(cluster);
    Object.assign(asStore(cluster, traits), traits);
    cluster.endpoint = (to, via) => ({ send: (request) => send(request, to, endpoint(to, via)) });
  };
  return (await simulateReference(node, { plan, conditions: realConditions }, { onCluster })).judgement;
}

test("followers: a deposed leader's stale read still fails", async () => {
  // This node keeps its office while it is cut off, as one without check-quorum does.
  const statuses = new Map<string, string>();
  const keepsOffice: Send = async (request, node, own) => {
    const response = await own.send(request);
    if (request.path !== '/status') return response;
    if (statuses.size === 0 && response.body.includes('"role":"leader"')) statuses.set(node, response.body);
    return { ...response, body: statuses.get(node) ?? response.body };
  };
  const harms = async (localReads: LocalReads) =>
    failures(await altered(isolatedLeader, { localReads }, keepsOffice)).filter((text) =>
      text.startsWith('linearizable'),
    );
  expect(await harms('followers')).toEqual(['linearizable: stale-read']);
  expect(await harms('all')).toEqual([]);
});

test('a node whose reads never catch up fails, although its status does', async () => {
  const judgement = await altered(planOf('write x'), { localReads: 'all' }, async (request, node, own) => {
    const response = await own.send(request);
    const isFrozen = node === 'n3' && request.method === 'GET' && request.path.startsWith('/registers/');
    return isFrozen ? { ...response, body: '{"value":null}' } : response;
  });
  expect(failures(judgement)).toContain('converges: stall: no catch-up');
  expect(failures(judgement).join()).not.toContain('lost-write');
});

/** Implements appends with compare-and-set. */
function appending(copies: (value: string) => number): Send {
  return async (request, _, own) => {
    if (!request.path.endsWith('/append')) return own.send(request);
    const path = request.path.replace(/append$/, 'cas');
    const { value } = JSON.parse(request.body ?? '') as { value: string };
    for (let from: string | null = null; ;) {
      const body = JSON.stringify({ from, to: (from ?? '') + value.repeat(copies(value)) });
      const { status, ...response } = await own.send({
        ...request,
        path,
        body,
        headers: { 'content-type': 'application/json' },
      });
      const result = JSON.parse(response.body) as { swapped?: boolean; value: string | null };
      if (result.swapped !== false) return { status, ...response };
      from = result.value;
    }
  };
}

test.each([
  [1, []],
  [2, ['linearizable: repeated-write']],
  [0, ['linearizable: lost-write']],
])('an append that takes effect %i times', async (times, expected) => {
  const plan = planOf(
    'write x\nwrite x\nwrite x\nkill leader\nwrite x\nsend 50 writes to leader\nwait responses',
  );
  const send = appending((value) => (value.endsWith('2;') ? times : 1));
  const judgement = await altered(plan, { hasAppend: true }, send, { name: 'reference' });
  expect([...new Set(failures(judgement))]).toEqual(expected);
  const appends = judgement.facts.operations.filter(({ f, outcome }) => f === 'append' && outcome === 'ok');
  expect(appends.length).toBeGreaterThan(20);
});

test.each([
  [undefined, ['follower-reads-are-current']],
  ['all', []],
] as const)('the API checks with localReads %s', async (localReads, expected) => {
  const options = { ...base, ...examinedCluster, conditions: realConditions, checksInvariants: false };
  await using cluster = referenceCluster({ ...options, mutant: localReaders.all });
  asStore(cluster, { localReads });
  const { results } = await runOnCluster(cluster, { checks: checksOfSystems });
  const failed = results.filter(({ outcome }) => outcome === 'failed').map(({ name }) => name);
  expect(failed.filter((check) => localReads !== undefined || check.startsWith('follower-reads'))).toEqual(
    expected,
  );
});
