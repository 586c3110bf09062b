/** Tests the guard and the verdict of the fault `corrupt`, in virtual time. */
import { expect, test } from '@jest/globals';
import { isFailure } from '../../check/check-result.ts';
import { generatePlan } from '../../formats/plan/generate/generate-plan.ts';
import { withStorageFaults } from '../../formats/plan/generate/storage-faults.ts';
import type { Plan, CorruptFault, Fault, Step } from '../../formats/plan/plan.ts';
import { simulateReference, type SimOutcome } from '../sim-run.ts';
import { realConditions as conditions } from '../world/conditions.ts';
import { intolerance } from '../../check/damage.ts';
import { judge } from '../../check/verdict.ts';
import type { HistoryEvent } from '../../formats/history/history.ts';
import { stepNeeds } from '../../formats/plan/read-plan.ts';
import { buildStory } from '../../explain/story/build-story.ts';
import { ManualDriver } from '../../run/manual-driver.ts';
import { run } from '../../run/run.ts';
import { simClusterOptions } from '../world/cluster-options.ts';
import type { SimCluster } from '../cluster/sim-cluster.ts';
import { referenceCluster } from '../reference/reference-program.ts';
import { seeds } from '../../support/testing/sampled.ts';

const options = {
  seed: 1,
  nodes: 3,
  durationMs: 2_000,
  kinds: [],
  rate: 60,
  concurrency: 6,
  workload: 'mixed',
} as const;

const simulated = (plan: Plan): Promise<SimOutcome> =>
  simulateReference(undefined, { plan, conditions, usesRpc: true });

const base = generatePlan(options);
const wipe: CorruptFault = { kind: 'corrupt', target: 'n2', how: 'wipe' };

function withFaults(...faults: Fault[]): Plan {
  const schedule = faults.map((fault, at): Step => ({ id: `s${at}`, afterMs: 1_000, forMs: 100, fault }));
  return { ...base, schedule, coverage: stepNeeds(schedule) };
}

async function scripted(
  script: (driver: ManualDriver, cluster: SimCluster) => Promise<void>,
): Promise<ReturnType<typeof judge>> {
  await using cluster = referenceCluster({ ...base, conditions });
  const driver = new ManualDriver(base);
  const running = run({
    plan: base,
    conductor: driver,
    createCluster: () => Promise.resolve(cluster),
    clusterOptions: simClusterOptions,
    openHistory: () => ({ append: () => undefined, close: () => Promise.resolve() }),
    signal: new AbortController().signal,
    virtualClock: cluster.clock,
  });
  await driver.started;
  await driver.work(base.workload);
  await script(driver, cluster).finally(() => driver.finish());
  return judge({ plan: base, history: (await running).history });
}

test('a damaged node may refuse to start, and the history names the damaged byte', async () => {
  const { finding, history } = await simulated(withFaults({ ...wipe, how: 'flip', file: '.log', at: 0.3 }));
  expect(finding).toBeUndefined();
  expect(history.filter(({ f }) => f === 'damaged' || f === 'stays-down')).toMatchObject([
    { node: 'n2', value: { how: 'flip', file: expect.stringContaining('.log'), offset: expect.any(Number) } },
    { node: 'n2', f: 'stays-down' },
  ]);
});

test('only a minority is damaged in one run', async () => {
  const { finding, judgement } = await simulated(withFaults(wipe, { ...wipe, target: 'n3' }));
  expect([finding, ...judgement.facts.damaged]).toEqual([undefined, 'n2']);
});

test('a run in which nothing could be damaged is inconclusive', async () => {
  const outcome = await simulated(withFaults({ ...wipe, how: 'flip', file: 'absent' }));
  expect([outcome.verdict, outcome.finding?.property]).toEqual(['undecided', 'coverage']);
});

test('a node is not damaged while the others cannot commit without it', async () => {
  const { facts } = await scripted(async (driver, { links }) => {
    // The guard knows nothing of this partition, so only the missing write can stop it.
    await links.impose('unknown', [{ flow: { from: 'n1', to: 'n3' }, effect: { kind: 'black-hole' } }]);
    await expect(driver.injectFault(wipe)).rejects.toThrow('no write');
  });
  expect([...facts.damaged]).toEqual([]);
});

test('the damage waits for two election timeouts without another fault', async () => {
  const { facts, verdict } = await scripted(async (driver) => {
    const slow = await driver.injectFault({ kind: 'latency', target: 'n3', latencyMs: 1, jitterMs: 0 });
    await Promise.all([driver.injectFault(wipe), driver.context.sleep(2_000).then(slow.lift)]);
    const change = driver.injectFault({ kind: 'membership', change: 'remove', target: 'n3' });
    await expect(change).rejects.toMatchObject({ code: 'usage' });
  });
  const timeOf = (name: string): number => facts.history.findLast(({ f }) => f === name)?.time ?? NaN;
  expect((timeOf('damaged') - timeOf('latency')) / 1e6).toBeGreaterThanOrEqual(2 * base.electionMs[1]);
  expect(verdict).toBe('pass');
});

test('a wrong value is blamed on the damage only if it follows the damage', async () => {
  const { plan, history } = await simulated(withFaults(wipe));
  const reads = history.filter(({ f, type }) => f === 'read' && type === 'ok');
  const [before, after] = [reads[0], reads.at(-1)].map((read) => {
    const changed = history.map((event) =>
      event === read ? ({ ...event, value: '?' } as HistoryEvent) : event,
    );
    return buildStory(judge({ plan, history: changed }));
  });
  expect(before?.headline.en.includes(intolerance)).toBe(false);
  expect(after).toMatchObject({ headline: { en: intolerance }, rule: undefined });
});

test.each(seeds([1, 2], 100))(
  'the reference node survives damage beside other faults, with seed %i',
  async (seed) => {
    const kinds = ['corrupt', 'kill', 'partition', 'power-cut'] as const;
    const plain = generatePlan({ ...options, seed, nodes: 3 + 2 * (seed % 2), durationMs: 10_000, kinds });
    const { judgement } = await simulated({ ...withStorageFaults(plain, kinds), workload: plain.workload });
    expect(judgement.properties.filter(isFailure)).toEqual([]);
    expect(judgement.facts.damaged.size).toBeGreaterThan(0);
  },
);
