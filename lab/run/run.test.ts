import { expect, test } from '@jest/globals';
import type { Cluster } from '../cluster/cluster.ts';
import { LabError } from '../support/lab-error.ts';
import { generatePlan } from '../formats/plan/generate/generate-plan.ts';
import { run, type RunnerSettings } from './run.ts';

const settings: Omit<RunnerSettings, 'createCluster'> = {
  plan: generatePlan({ seed: 1, nodes: 3, durationMs: 1_000, kinds: [], rate: 1 }),
  clusterOptions: {
    runId: 'run',
    source: { kind: 'command', argv: ['nothing'] },
    logDirectory: '',
    env: {},
    readyTimeoutMs: 1_000,
  },
  openHistory: () => ({ append: () => undefined, close: () => Promise.resolve() }),
  signal: new AbortController().signal,
};

test('a cluster is given the history’s clock, so that its logs agree with the report', async () => {
  let nowNs = 5e9;
  let clusterTimeNs: number | undefined;
  const { history } = await run({
    ...settings,
    createCluster: ({ timeNs }) => {
      nowNs = 7.5e9;
      clusterTimeNs = timeNs?.();
      return Promise.reject(new LabError('environment', 'there is no cluster'));
    },
    virtualClock: { nowNs: () => nowNs, sleep: () => Promise.resolve() },
  });
  expect(history.at(-1)).toMatchObject({ f: 'lab-failure', time: 2.5e9 });
  expect(clusterTimeNs).toBe(2.5e9);
});

test('a cluster is given the exact origin of the history’s clock', async () => {
  const readings: number[] = [];
  await run({
    ...settings,
    createCluster: ({ timeNs, originNs = 0n }) => {
      readings.push(timeNs?.() ?? NaN, Number(process.hrtime.bigint() - originNs), timeNs?.() ?? NaN);
      return Promise.reject(new LabError('environment', 'there is no cluster'));
    },
  });
  const [before = NaN, between, after = NaN] = readings;
  expect(between).toBeGreaterThanOrEqual(before);
  expect(between).toBeLessThanOrEqual(after);
});

test('Ctrl-C does not wait for a cluster that is still being created, but removes it afterwards', async () => {
  const interrupt = new AbortController();
  const making = Promise.withResolvers<Cluster>();
  let isRemoved = false;
  const { interrupted, removed } = await run({
    ...settings,
    createCluster: () => {
      setImmediate(() => interrupt.abort());
      return making.promise;
    },
    signal: interrupt.signal,
  });
  expect({ interrupted, isRemoved }).toEqual({ interrupted: true, isRemoved: false });
  const cluster: Partial<Cluster> = {
    [Symbol.asyncDispose]: () => {
      isRemoved = true;
      return Promise.resolve();
    },
  };
  making.resolve(cluster as Cluster);
  await removed;
  expect(isRemoved).toBe(true);
});
