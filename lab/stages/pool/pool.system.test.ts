/** Runs a few clusters of one node side by side. */
import { mkdtempDisposable, readdir } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { judge } from '../../check/verdict.ts';
import { nodeSpec } from '../../cluster/node-spec.ts';
import { generatePlan } from '../../formats/plan/generate/generate-plan.ts';
import { scenarioPlan } from '../../formats/plan/scenario/scenario-file.ts';
import { buildNode } from '../../prepare/build-node.ts';
import { eventually } from '../../support/testing/eventually.ts';
import { exitCodeOf } from '../result.ts';
import { Episodes } from '../search/episodes.ts';
import { ClusterPool } from './cluster-pool.ts';
import { DriverProcess } from './driver-process/driver-process.ts';
import { decideCopies, runCopies } from './run-copies.ts';

const { signal } = new AbortController();
const base = generatePlan({ seed: 1, nodes: 1, durationMs: 1, kinds: [], rate: 1 });
const plan = scenarioPlan('copies 2\nwrite x\nkill all\nrestart\nread x', 'restart.scenario', base);
const folder = () => mkdtempDisposable(join(tmpdir(), 'pool-test-'));

test.each([
  [undefined, 0, '2 passed'],
  ['forgets-log', 1, '0 passed'],
])(
  'the copies of a scenario on the mutant %s leave one run, with exit code %i',
  async (mutant, exitCode, note) => {
    await using out = await folder();
    const node = await buildNode(nodeSpec({ cluster: 'process', mutant }));
    const result = await runCopies(node, { out: out.path, signal }, { plan });
    const { runId, notes = [] } = result.evidence.info;
    expect([exitCodeOf(result), notes[0]]).toEqual([exitCode, expect.stringContaining(note)]);
    expect((await readdir(out.path)).filter((name) => /^\d|running/.test(name))).toEqual([runId]);
  },
);

test('a driver in another process runs and cancels plans', async () => {
  await using out = await folder();
  using driver = new DriverProcess({
    spec: nodeSpec({ cluster: 'process' }),
    program: { kind: 'reference' },
    out: out.path,
  });
  await eventually(() => expect(driver.admits()).toBe(true));
  const [whole, cancelled] = await Promise.all([
    driver.run({ plan, isPooled: true, fixed: { runId: 'whole' } }, signal),
    driver.run({ plan, isPooled: true, fixed: { runId: 'cancelled' } }, AbortSignal.abort()),
  ]);
  expect(judge({ plan, history: whole.outcome.history }).verdict).toBe('pass');
  expect(cancelled.outcome.interrupted).toBe(true);
});

test.each([
  [0.8, 2],
  [0.1, 1],
])(
  'on two cores, of which %d are idle, a pool with a saturated driver has %i',
  async (spareCores, drivers) => {
    await using out = await folder();
    const node = await buildNode(nodeSpec({ cluster: 'process' }));
    using pool = new ClusterPool(
      node,
      { out: out.path, signal },
      { cores: 2, spareCores, clustersPerDriver: 1 },
    );
    await decideCopies(pool, { signal }, scenarioPlan('copies 3\nwrite x', 'idle.scenario', base));
    pool.admits();
    expect(pool.drivers).toBe(drivers);
  },
);

test.each([
  [undefined, 'pass'],
  ['forgets-log', 'fail'],
])('with several driver processes, the copies on the mutant %s %s', async (mutant, verdict) => {
  await using out = await folder();
  const node = await buildNode(nodeSpec({ cluster: 'process', mutant }));
  using pool = new ClusterPool(node, { out: out.path, signal }, { cores: 6, clustersPerDriver: 1 });
  const idle = scenarioPlan('copies 3\nwrite x', 'idle.scenario', base);
  // Two clusters must have run side by side before a further driver gets one.
  await decideCopies(pool, { signal }, idle);
  const idlers = new AbortController();
  const asleep = scenarioPlan('sleep 600s', 'asleep.scenario', base);
  const occupying = [];
  for (let driver = 0; driver < 2; driver += 1) {
    await eventually(() => expect(pool.admits()).toBe(true));
    occupying.push(pool.run(asleep, idlers.signal));
  }
  await eventually(() => expect(pool.admits()).toBe(true));
  const run = await pool.run(plan, signal);
  idlers.abort();
  expect(pool.drivers).toBe(3);
  expect((await Promise.all(occupying)).map(({ wasCancelled }) => wasCancelled)).toEqual([true, true]);
  expect((await run.report()).evidence.judgement.verdict).toBe(verdict);
});

test('a line that holds up a search is given up, and is no failure of the node', async () => {
  await using out = await folder();
  using pool = new ClusterPool(await buildNode(nodeSpec({ cluster: 'process' })), { out: out.path, signal });
  const waiting = scenarioPlan('wait n1 prints "never" within 600s', 'waiting.scenario', base);
  const run = await pool.run(waiting, signal, { stallLimitMs: 4_000 });
  expect(await new Episodes(1).judge(run)).toMatchObject({
    verdict: 'undecided',
    doubt: expect.stringContaining('prints "never"'),
  });
});
