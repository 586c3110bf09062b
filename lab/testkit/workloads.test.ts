import { expect, test } from '@jest/globals';
import type { Workload, WorkloadRun } from '@raft-lab/workloads';
import { loadWorkload, selectWorkload } from '../run/workload/custom-workload.ts';
import { runWorkload, type WorkloadSettings } from './run-workload.ts';
import { simulatedCluster } from './testdata/simulated-cluster.ts';

async function historyOf(settings: WorkloadSettings) {
  await using cluster = await simulatedCluster();
  return await runWorkload(cluster, { durationMs: 500, ...settings });
}

const own = (methods: object): Workload => ({
  name: 'own',
  start() {
    let count = 0;
    return { next: () => ({ f: 'write', key: `k${count++}`, value: 'v' }), ...methods };
  },
});
const settings = { name: 'registers', rate: 1, concurrency: 1, keys: 1 } as const;

test('runWorkload reads all data back, unless registers is selected', async () => {
  expect((await historyOf({})).property('all-data')).toMatchObject({ examined: { voters: 3 } });
  const history = await historyOf({ workload: 'registers' });
  expect([history.verdict, history.property('all-data')]).toEqual(['pass', undefined]);
});

test('a workload with only a generator gets final reads of its keys', async () => {
  const history = await historyOf({ workload: own({}) });
  expect(history.verdict).toBe('pass');
  expect(
    history.judgement.facts.operations.filter(({ f, key }) => f === 'read' && key === 'k0'),
  ).toHaveLength(3);
});

test('a workload that never writes does not fail a correct node', async () => {
  const history = await historyOf({
    workload: own({ next: () => ({ f: 'read', key: 'k' }) }),
    durationMs: 8_000,
    rate: 20,
  });
  expect(history.verdict).toBe('pass');
});

test('its check decides the verdict, and cannot pass without operations', async () => {
  const failed = await historyOf({ workload: own({ check: () => [{ message: 'wrong' }] }) });
  expect([failed.verdict, failed.property('workload')?.verdict]).toEqual(['fail', 'fail']);
  const empty = await historyOf({ workload: own({ check: () => [], finalReads: () => [] }) });
  expect(empty.property('workload')?.verdict).toBe('undecided');
});

test('the example passes', async () => {
  const workload = await loadWorkload(selectWorkload(settings, 'examples/workloads/counter.ts'));
  const history = await historyOf({ ...(workload && { workload }) });
  expect([history.verdict, history.property('workload')?.verdict]).toEqual(['pass', 'pass']);
});

const crash = () => {
  throw new Error('crash');
};

test.each([
  ['next', crash],
  ['next', () => ({ f: 'read', key: 'a/b' })],
  ['next', () => ({ f: 'write', key: 'k', value: 7 })],
  ['completed', crash],
  ['finalReads', () => 'k'],
  ['check', () => Promise.resolve([])],
])('an error in %s is no failure of the node', async (name, method) => {
  const history = await historyOf({ workload: own({ [name]: method }) });
  expect(history.verdict).toBe('error');
  expect(history.property('lab')?.evidence[0]?.summary).toContain(`${name}()`);
});

test.each(['mixd', './missing.ts', 'workloads/random.ts'])('%s is no workload', async (source) => {
  const load = async () => loadWorkload(selectWorkload(settings, source));
  await expect(load()).rejects.toMatchObject({ code: 'usage' });
});

const check = () => [{ message: 'objects' }];

test.each([
  ['check', { ...own({}), check }],
  ['checker', { ...own({}), checker: { check } }],
  ['finalReads', { ...own({}), finalReads: () => [] }],
  ['checks', own({ checks: [check] })],
  ['final_reads', own({ final_reads: () => [] })],
])('a misplaced or misspelt %s is an error', async (name, workload) => {
  const history = await historyOf({ workload });
  expect(history.verdict).toBe('error');
  expect(history.property('lab')?.evidence[0]?.summary).toContain(`"${name}"`);
});

test('a workload may have state of its own, and be its own run', async () => {
  const workload = {
    name: 'own',
    complete: 0,
    start: (): WorkloadRun => workload,
    next: () => ({ f: 'read', key: 'k' }) as const,
    check,
  };
  expect((await historyOf({ workload })).property('workload')?.verdict).toBe('fail');
});
