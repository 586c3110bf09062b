/** Tests runs and API checks of stores that lack a status, a term or compare-and-set, in virtual time. */
import { describe, expect, test } from '@jest/globals';
import { scenarioOutcomes } from '../../check/facts/scenarios.ts';
import { unmetRequirements } from '../../check/properties/coverage.ts';
import { quorum } from '../../check/properties/quorum.ts';
import { judge, type Judgement } from '../../check/verdict.ts';
import { checksOfSystems } from '../../conformance/api/catalogue.ts';
import { runOnCluster } from '../../conformance/api/shared-cluster.ts';
import { examinedCluster } from '../../stages/testbed/examined-cluster.ts';
import { generatePlan, type Times } from '../../formats/plan/generate/generate-plan.ts';
import { generatedKinds, type Plan } from '../../formats/plan/plan.ts';
import { scenarioPlan } from '../../formats/plan/scenario/scenario-file.ts';
import { run } from '../../run/run.ts';
import { mutantNamed } from '../../support/mutants.ts';
import { ReducedStore, type StoreTraits } from '../testdata/reduced-store.ts';
import { realConditions } from '../world/conditions.ts';
import { exitCodeOfApi } from '../../conformance/testdata/concluded.ts';

interface Store extends StoreTraits {
  /** Timeouts that the adapter does not declare. */
  readonly times?: Times;
  readonly rate?: number;
}

const world = { conditions: realConditions, checksInvariants: false };
const slowElections: Times = { heartbeatMs: 1_000, electionMs: [6_000, 9_000] };
const stores: Readonly<Record<string, Store>> = {
  'no status, and followers that forward': {},
  'no status, and followers that fail': { follower: 'error' },
  'no status, and followers that block': { follower: 'silence' },
  'only a role': { reports: ['role'], follower: 'refusal' },
  'only the name of the leader': { reports: ['leader'] },
  'followers that do not name the leader': { reports: ['role', 'term'], follower: 'refusal' },
  'slow elections': { follower: 'refusal', times: slowElections, rate: 15 },
  'ten operations per second': { follower: 'error', serviceMs: 100, rate: 200 },
};

async function judged(store: Store, mutant?: string, seed = 1, fields?: Partial<Plan>): Promise<Judgement> {
  const { rate = 40 } = store;
  const generated = generatePlan({
    seed,
    nodes: 3,
    durationMs: 10_000,
    kinds: generatedKinds,
    rate,
    concurrency: Math.max(8, rate / 5),
    keys: 2,
  });
  const plan = { ...generated, ...(fields && { scenarios: undefined }), ...fields };
  await using cluster = new ReducedStore(
    { ...plan, ...world, ...store.times, mutant: mutant === undefined ? undefined : mutantNamed(mutant) },
    store,
  );
  const source = { kind: 'command', argv: ['core'] } as const;
  const { history } = await run({
    plan,
    createCluster: () => Promise.resolve(cluster),
    clusterOptions: { runId: 'run', source, logDirectory: '', env: {}, readyTimeoutMs: 10_000 },
    openHistory: () => ({ append: () => undefined, close: () => Promise.resolve() }),
    signal: new AbortController().signal,
    virtualClock: cluster.clock,
    lacking: (events) => unmetRequirements({ plan, history: events }),
  });
  return judge({ plan, history });
}

const unpassed = ({ properties }: Judgement) => properties.filter(({ outcome }) => outcome !== 'passed');

describe.each([undefined, 'refusal'] as const)('with the response of a follower set to %s', (follower) => {
  const play = (text: string): Promise<Judgement> => {
    const base = generatePlan({ seed: 1, nodes: 3, durationMs: 1, kinds: [], rate: 1 });
    const plan = scenarioPlan(`nodes 3\n${text}`, 'own.scenario', base);
    return judged({ reports: ['role', 'term'], ...(follower && { follower }) }, undefined, 1, plan);
  };
  const deposing =
    'let old = leader\nlet rest = followers\nwrite k\nisolate old\nwait rest leads\nwrite k at rest\ntry read k at old\nwait responses';

  test.each([
    [deposing, 'reached'],
    ['write k at followers\nread k at all', 'reached'],
    ['let a = follower\nwrite k at a within 3s\nread k at a within 3s', 'reached'],
    ['let a = follower\nwrite k\nisolate a\nread k at a within 3s', 'missed'],
    ['let a = follower\nisolate a\nwrite k at leader a within 3s', 'missed'],
  ])('%j is %s', async (text, outcome) => {
    expect(scenarioOutcomes((await play(text)).facts)).toMatchObject([{ outcome }]);
  });
});

describe.each(Object.entries(stores))('a store with %s', (_, store) => {
  test('passes a run', async () => {
    const judgement = await judged(store);
    expect(unpassed(judgement)).toEqual([]);
    const hasTerms = store.reports?.includes('term') === true;
    expect(judgement.skipped.some(({ name }) => name === 'status-promises')).toBe(!hasTerms);
    expect(judgement.coverage.find(({ name }) => name === 'failovers')?.seen).toBe(hasTerms ? undefined : 3);
    const { operations } = judgement.facts;
    expect(operations.filter(({ f }) => f === 'cas').length).toBeLessThan(operations.length / 20);
    expect(operations.filter(({ invoke }) => invoke.value === '')).toEqual([]);
  });

  test('passes the API checks', async () => {
    await using cluster = new ReducedStore({ ...examinedCluster, seed: 1, ...world, ...store.times }, store);
    const { results } = await runOnCluster(cluster, { checks: checksOfSystems });
    expect(results.filter(({ outcome }) => outcome === 'failed')).toEqual([]);
    expect(exitCodeOfApi(results)).toBe(0);
    expect(Object.fromEntries(results.map(({ name, outcome }) => [name, outcome]))).toMatchObject({
      'majority-goes-on': 'passed',
      'kill-keeps-data': 'passed',
      'cas-swaps': 'skipped',
    });
  });
});

test.each<[string, Store]>([
  ['stale-reads', {}],
  ['stale-reads', { follower: 'error', times: slowElections }],
  ['forgets-log', { follower: 'error' }],
])('the mutant %s fails without a status (%j)', async (mutant, store) => {
  expect(unpassed(await judged(store, mutant))[0]).toMatchObject({ name: 'linearizable', outcome: 'failed' });
});

test('a run without a status cannot pass unless every voter was away', async () => {
  const { plan, history } = (await judged({})).facts;
  const withoutFaults = history.filter(({ process, f }) => process !== 'nemesis' || f !== 'partition');
  expect(unmetRequirements({ plan, history: withoutFaults })).toContain('failovers');
});

test('a run does not wait for a failover that two voters cannot have', async () => {
  const schedule: Plan['schedule'] = [
    {
      id: 'a',
      afterMs: 500,
      forMs: 500,
      fault: { kind: 'partition', shape: 'isolate', cut: 'close', target: 'n3' },
    },
    {
      id: 'b',
      afterMs: 3_000,
      forMs: 500,
      fault: { kind: 'membership', change: 'remove', target: 'n3', stays: true },
    },
  ];
  const { facts } = await judged({ features: ['membership'] }, undefined, 1, { schedule });
  expect(facts.finalVoters).toEqual(['n1', 'n2']);
  expect(
    facts.history.filter((event) => event.process === 'nemesis' && event.value.step.startsWith('failover')),
  ).toEqual([]);
});

test('a write across a partition is a violation only if the links cannot be bypassed', async () => {
  const { facts } = await judged({ follower: 'error' }, 'commits-what-anyone-holds');
  expect(quorum(facts)).toMatchObject({ outcome: 'failed' });
  expect(quorum({ ...facts, hasTransparentLinks: undefined })).toMatchObject({ outcome: 'inconclusive' });
});

test('a store that never accepts a write fails', async () => {
  const judgement = await judged({ times: { heartbeatMs: 10_000, electionMs: [900_000, 990_000] }, rate: 5 });
  expect(unpassed(judgement).filter(({ outcome }) => outcome === 'failed')).toMatchObject([
    { name: 'recovers' },
  ]);
});

test('a quiet phase cuts off no node that has yet to restart', async () => {
  const timing = { afterMs: 0, on: { withinMs: 100 }, forMs: 5_000 };
  const { facts } = await judged({ reports: ['role', 'term'] }, undefined, 1, {
    coverage: [],
    schedule: [
      { id: 'kill', ...timing, fault: { kind: 'kill', target: 'followers:1' } },
      { id: 'quiet', ...timing, fault: { kind: 'quiet', target: 'majority' } },
    ],
  });
  const stages = facts.history.flatMap((event) =>
    event.process === 'nemesis' ? `${event.value.step} ${event.value.stage}` : [],
  );
  expect(stages.slice(3, 5)).toEqual(['kill over', 'quiet begins']);
});
