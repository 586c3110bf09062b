import { afterEach, beforeEach, expect, jest, test } from '@jest/globals';
import type { Cluster } from '../../cluster/cluster.ts';
import { planWithoutFaults } from '../../formats/plan/generate/generate-plan.ts';
import type { Step } from '../../formats/plan/plan.ts';
import { LabError } from '../../support/lab-error.ts';
import { NemesisRunner } from '../nemesis-runner.ts';
import { Recorder } from '../recorder.ts';
import { RunContext } from '../run-context.ts';
import { createSchedule } from './create-schedule.ts';

beforeEach(() => void jest.useFakeTimers({ now: 0 }));
afterEach(() => void jest.useRealTimers());

const sleep = (ms: number, signal?: AbortSignal) =>
  new Promise<void>((resolve) => {
    setTimeout(resolve, Math.ceil(ms));
    signal?.addEventListener('abort', () => resolve());
  });
const done = () => Promise.resolve();

/** Runs the steps on a fake cluster, and returns the time in milliseconds of each stage of each step. */
async function timesOf(schedule: Step[], parts: object, leaderAtMs = 0) {
  const clock = { nowNs: () => Date.now() * 1e6, sleep };
  const recorder = new Recorder(clock.nowNs, { append: () => undefined, close: done });
  const generated = planWithoutFaults({
    seed: 1,
    nodes: 3,
    durationMs: 60_000,
    kinds: ['membership'],
    rate: 1,
  });
  const plan = { ...generated, schedule };
  const links = { impose: done, lift: done };
  const cluster = { kind: 'docker', clock, links, start: done, kill: done, onExit: () => undefined };
  const stopping = new AbortController();
  const context = new RunContext({
    plan,
    cluster: cluster as unknown as Cluster,
    recorder,
    signal: stopping.signal,
    stopWith: (reason) => stopping.abort(reason),
  });
  await context.start();
  Object.assign(cluster, parts);
  Object.defineProperty(recorder, 'openOperations', { value: 1 });
  Object.defineProperties(context.observer, {
    leader: { get: () => (Date.now() < leaderAtMs ? null : 'n1') },
    status: { value: () => ({ features: ['membership'] }) },
  });
  const operator = { change: () => Promise.resolve({ kind: 'done' }) };
  const times: Record<string, number> = {};
  recorder.onEvent((event) => {
    if (event.process === 'nemesis') times[`${event.value.step} ${event.value.stage}`] = Date.now();
  });
  const running = new NemesisRunner(context, { operator } as never, undefined, createSchedule)
    .run(context.signal)
    .catch(() => undefined);
  void running.then(() => (times.end = Date.now()));
  await jest.runAllTimersAsync();
  return { times, failure: context.failure };
}

const isolate = (target: string) => ({ kind: 'partition', shape: 'isolate', target, cut: 'close' }) as const;
const schedule = [
  { id: 'around', afterMs: 0, forMs: 1_000, fault: isolate('n2') },
  { id: 'kill', afterMs: 100, forMs: 100, fault: { kind: 'kill', target: 'n1' } as const },
  { id: 'after', afterMs: 800, forMs: 100, fault: isolate('n3') },
];

test('later steps and active faults wait for a slow restart', async () => {
  const { times } = await timesOf(schedule, { start: () => sleep(2_000) });
  expect(times).toMatchObject({ 'kill over': 2_200, 'after begins': 2_500, 'around ends': 2_700 });
});

test('they do not wait for ever, since the node may need a fault to end', async () => {
  const { times } = await timesOf(schedule, { start: () => sleep(9_000) });
  expect(times).toMatchObject({ 'after begins': 3_800, 'around ends': 4_000 });
});

test('a simulated run keeps its timing', async () => {
  const { times } = await timesOf(schedule, { kind: 'sim', start: () => sleep(2_000) });
  expect(times).toMatchObject({ 'after begins': 800, 'around ends': 1_000 });
});

test('a membership change waits for the partition that it is planned in', async () => {
  const remove = { kind: 'membership', change: 'remove', target: 'n3' } as const;
  const steps = [
    { id: 'cut', afterMs: 0, forMs: 1_000, fault: isolate('n2') },
    { id: 'change', afterMs: 100, forMs: 100, fault: remove },
  ];
  const { times } = await timesOf(steps, { links: { impose: () => sleep(250), lift: done } });
  expect(times).toMatchObject({ 'cut in-force': 250, 'change begins': 250 });
});

test('a stalled disk gets its whole time within a partition that was slow to begin', async () => {
  const steps = [
    { id: 'cut', afterMs: 0, forMs: 700, fault: isolate('n1') },
    { id: 'stall', afterMs: 5, forMs: 1_400, fault: { kind: 'stalled-disk', target: 'n2' } as const },
    { id: 'crash', afterMs: 655, forMs: 100, fault: { kind: 'kill', target: 'n2' } as const },
  ];
  const links = { impose: () => sleep(400), lift: done };
  const { times } = await timesOf(steps, { links, stallDisk: () => sleep(200), resumeDisk: done });
  expect(times).toMatchObject({ 'cut in-force': 400, 'crash begins': 1_050 });
});

test.each([
  [0, 1_000],
  [3_000, 4_100],
  [Infinity, 13_100],
])('a spare stays isolated for its addition, if there is a leader at %d ms', async (leaderAtMs, endMs) => {
  const add = { kind: 'membership', change: 'add', target: 'spare' } as const;
  const steps = [
    { id: 'cut', afterMs: 0, forMs: 1_000, fault: isolate('spare') },
    { id: 'add', afterMs: 100, forMs: 100, fault: add },
  ];
  const { times } = await timesOf(steps, {}, leaderAtMs);
  expect(times['cut ends']).toBeCloseTo(endMs, -2);
});

test('an error of the lab stops all steps at once, even one that hangs', async () => {
  const error = new LabError('engine', 'The engine is gone.');
  const never = () => new Promise(() => undefined);
  const kill = () => sleep(50).then(() => Promise.reject(error));
  const { times, failure } = await timesOf(schedule, { kill, links: { impose: never } });
  expect(failure).toBe(error);
  expect(times).toEqual({ 'around begins': 0, 'kill begins': 100, 'kill failed': 150, end: 150 });
});
