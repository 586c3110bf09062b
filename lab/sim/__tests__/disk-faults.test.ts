/**
 * Tests runs on a simulated cluster that cannot inject disk faults, like a real cluster when the lab has no
 * root privileges.
 */
import { describe, expect, test } from '@jest/globals';
import type { HistoryEvent } from '../../formats/history/history.ts';
import { pinsOf } from '../../run/nemesis/pins.ts';
import { generatePlan } from '../../formats/plan/generate/generate-plan.ts';
import type { Plan } from '../../formats/plan/plan.ts';
import { stepNeeds } from '../../formats/plan/read-plan.ts';
import { timelineData } from '../../results/report/timeline-data.ts';
import { ManualDriver } from '../../run/manual-driver.ts';
import { run, type RunnerSettings } from '../../run/run.ts';
import { migrateHistory } from '../../formats/migrate/history.ts';
import { judge } from '../../check/verdict.ts';
import { withoutDiskFaults } from '../../support/check-outcome.ts';
import { realConditions } from '../world/conditions.ts';
import { referenceCluster } from '../reference/reference-program.ts';

const schedule: Plan['schedule'] = [
  { id: 'stall', afterMs: 500, forMs: 300, fault: { kind: 'stalled-disk', target: 'leader' } },
  { id: 'cut', afterMs: 600, forMs: 300, fault: { kind: 'power-cut', target: 'like:stall' } },
  { id: 'full', afterMs: 2_000, forMs: 300, fault: { kind: 'failing-disk', target: 'n2', how: 'full' } },
];
const base = generatePlan({ seed: 1, nodes: 3, durationMs: 3_000, kinds: [], rate: 40 });
const plan: Plan = { ...base, schedule, coverage: stepNeeds(schedule) };
const diskFaults = ['fault:failing-disk', 'fault:power-cut', 'fault:stalled-disk'];
const noRoot = 'the lab does not run as root';

async function historyOf(
  settings: Partial<RunnerSettings>,
  hasDisks = false,
): Promise<readonly HistoryEvent[]> {
  await using cluster = referenceCluster({ ...plan, conditions: realConditions, checksInvariants: true });
  if (!hasDisks) Object.assign(cluster, { diskFaultsSkipped: withoutDiskFaults(noRoot) });
  const { history } = await run({
    plan,
    createCluster: () => Promise.resolve(cluster),
    clusterOptions: {
      runId: 'run',
      source: { kind: 'command', argv: ['core'] },
      logDirectory: '',
      env: {},
      readyTimeoutMs: 10_000,
    },
    openHistory: () => ({ append: () => undefined, close: () => Promise.resolve() }),
    signal: new AbortController().signal,
    virtualClock: cluster.clock,
    ...settings,
  });
  return history;
}

const atStage = (history: readonly HistoryEvent[], stage: string) =>
  history.filter((event) => event.process === 'nemesis').filter(({ value }) => value.stage === stage);
const skippedFaults = (run: Parameters<typeof judge>[0]) =>
  judge(run).skipped.filter(({ name }) => name.startsWith('fault:'));

test('a test can stall a disk if the cluster supports disk faults', async () => {
  const driver = new ManualDriver(base);
  const finished = historyOf({ plan: base, conductor: driver }, true);
  await driver.started;
  await driver.work(base.workload);
  await driver.injectFault({ kind: 'stalled-disk', target: 'n1' }).finally(() => driver.finish());
  expect(atStage(await finished, 'in-force')).toMatchObject([{ f: 'stalled-disk' }]);
});

describe('disk faults that cannot be injected', () => {
  test('are recorded as skipped, and the kills that replace them are recorded as kills', async () => {
    const history = await historyOf({});
    expect(atStage(history, 'skipped').map(({ value }) => value.step)).toEqual(['stall', 'cut', 'full']);
    expect(atStage(history, 'in-force').map(({ f }) => f)).toEqual(['kill', 'kill']);
    const { facts, properties, coverage } = judge({ plan, history });
    expect(coverage.filter(({ seen }) => seen === 0).map(({ name }) => name)).toEqual(diskFaults);
    expect(timelineData(facts, properties).faults.map(({ name }) => name)).toEqual(['kill', 'kill']);
  });

  test('make the run inconclusive, even if its plan requires no coverage', async () => {
    const history = await historyOf({});
    expect(judge({ plan, history })).toMatchObject({
      verdict: 'undecided',
      facts: { skippedDiskFaults: { required: true } },
    });
    expect(judge({ plan: { ...plan, coverage: [] }, history })).toMatchObject({ verdict: 'undecided' });
  });

  test('make the run inconclusive if that shows only when the nodes start', async () => {
    await using cluster = referenceCluster({
      ...plan,
      conditions: realConditions,
      checksInvariants: true,
    });
    const start = cluster.start.bind(cluster);
    cluster.start = (node) => {
      Object.assign(cluster, { diskFaultsSkipped: withoutDiskFaults(noRoot) });
      return start(node);
    };
    const history = await historyOf({
      createCluster: () => Promise.resolve(cluster),
      virtualClock: cluster.clock,
    });
    expect(judge({ plan, history })).toMatchObject({
      verdict: 'undecided',
      facts: { skippedDiskFaults: { required: true } },
    });
  });

  test('are listed as skipped in a passing run if they are optional', async () => {
    const history = await historyOf({ diskFaultsOptional: true });
    expect(judge({ plan, history })).toMatchObject({ verdict: 'pass' });
    expect(skippedFaults({ plan, history })).toMatchObject(
      diskFaults.map((name) => ({
        name,
        reason: expect.stringContaining(noRoot),
        remedy: expect.stringContaining('sudo'),
      })),
    );
  });

  test('keep their targets in a replay, and are injected if that cluster supports them', async () => {
    const history = await historyOf({});
    const targets = atStage(history, 'skipped').map(({ f, value }) => [f, value.nodes]);
    const replayed = await historyOf({ pins: pinsOf(history) }, true);
    expect(atStage(replayed, 'in-force').map(({ f, value }) => [f, value.nodes])).toEqual(targets);
    expect(skippedFaults({ plan, history: replayed })).toEqual([]);
    expect(judge({ plan, history: replayed })).toMatchObject({ verdict: 'pass' });
  });

  test('do not count as coverage in a history that records them as active, but with a reason', async () => {
    const withoutSetup = (await historyOf({}, true)).filter(({ f }) => f !== 'setup');
    const stored = withoutSetup
      .map((event, index) => ({ ...event, index }))
      .map((event) =>
        event.process === 'nemesis' && event.value.stage === 'in-force'
          ? { ...event, value: { ...event.value, reason: noRoot } }
          : event,
      );
    const history = migrateHistory(stored);
    const { verdict, coverage } = judge({ plan, history });
    expect(verdict).toBe('pass');
    expect(coverage.filter(({ seen }) => seen === 0).map(({ name }) => name)).toEqual(diskFaults);
    expect(skippedFaults({ plan, history }).map(({ name }) => name)).toEqual(diskFaults);
  });

  test.each(schedule.map(({ fault }) => fault))('cause an error if a test injects $kind', async (fault) => {
    const driver = new ManualDriver(base);
    const finished = historyOf({ plan: base, conductor: driver });
    await driver.started;
    try {
      await expect(driver.injectFault({ ...fault, target: 'n1' })).rejects.toMatchObject({
        code: 'environment',
        message: expect.stringMatching(new RegExp(`${noRoot}.*sudo`)),
      });
    } finally {
      const working = driver.work(base.workload);
      driver.finish();
      await Promise.all([working, finished]);
    }
  });
});
