/** Scripted tests and the ready-made scenarios with real processes, with containers and with an adapter. */
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { spawnSync } from 'node:child_process';
import { afterAll, beforeAll, test, describe, expect } from '@jest/globals';
import { retryIf, retryTest } from '../support/testing/retry-test.ts';
import {
  assertPassed,
  runScenario,
  assertLinearizable,
  scenarios,
  startCluster,
  type NodeSettings,
} from './index.ts';
import { isFailure } from '../check/check-result.ts';
import { describeWithEngine } from '../hosts/docker/testing/test-engine.ts';
import { sampled } from '../support/testing/sampled.ts';

/** A stall of the machine can depose a leader between two steps, so that a scenario misses its precondition. */
const attemptsMax = 3;

let out: string;
beforeAll(async () => {
  out = await mkdtemp(join(tmpdir(), 'raft-lab-testkit-'));
});
afterAll(() => rm(out, { recursive: true, force: true }));

const describeEtcd = spawnSync('etcd', ['--version']).status === 0 ? describe : describe.skip;

test.each(sampled(Object.values(scenarios)))(
  '$name passes with the reference node, and fails with $catches',
  async (scenario) => {
    const settings = { cluster: 'process', out } as const;
    const result = await retryTest(attemptsMax, async () => {
      const mutant = await runScenario(scenario, { ...settings, mutant: scenario.catches ?? '' });
      retryIf(mutant.outcome !== 'failed', `the mutant's run was ${mutant.outcome}`);
      const reference = await runScenario(scenario, settings);
      retryIf(reference.outcome === 'inconclusive', 'inconclusive');
      return reference;
    });
    assertPassed(result);
  },
);

/** Uses every call that depends on the kind of cluster or on the adapter. Returns the run's folder. */
async function runScript(settings: NodeSettings, statusPath: string): Promise<string> {
  await using cluster = await startCluster({ ...settings, out });
  const { node } = await cluster.writeAtLeader('x');
  expect((await fetch(`${cluster.address(node)}${statusPath}`)).status).toBe(200);
  expect(await cluster.waitFor('a status', () => cluster.status(node))).toMatchObject({ id: node });
  expect(await cluster.output(node)).toContain(node);
  await cluster.waitFor('bytes', async () => (await cluster.bytesSent(node)) > 0);
  await cluster.waitFor(
    'a compare-and-set',
    async () => (await cluster.client(node).cas('y', null, '1')).outcome === 'ok',
  );
  await scenarios.isolatedLeader.run(cluster);
  const history = await cluster.history();
  assertLinearizable(history);
  expect(history.info.replay).toBeUndefined();
  return history.directory;
}

test('a script runs with processes, and its run can be checked again but not replayed', async () => {
  const directory = await runScript({ cluster: 'process' }, '/status');
  const lab = (command: string) =>
    spawnSync(join(import.meta.dirname, '../../raft-lab'), [command, directory]).status;
  expect([lab('check'), lab('replay')]).toEqual([0, 64]);
});

test('clusters that start at once stay apart, in one output folder and in several', async () => {
  const histories = await Promise.all(
    [out, out, join(out, 'other')].map(async (folder) => {
      await using cluster = await startCluster({ cluster: 'process', nodes: 1, out: folder });
      await cluster.writeAtLeader('x');
      return await cluster.history();
    }),
  );
  for (const history of histories) assertLinearizable(history);
  expect(new Set(histories.map(({ directory }) => directory)).size).toBe(3);
});

test.each(['flip', 'truncate', 'wipe'] as const)('the reference node tolerates a %s', async (how) => {
  await using cluster = await startCluster({ cluster: 'process', nodes: 3, out });
  await cluster.writeAtLeader('x');
  const { nodes } = await cluster.corrupt('leader', { how });
  await cluster.restart();
  const { judgement } = await cluster.history();
  expect([...judgement.facts.damaged]).toEqual(nodes);
  expect(judgement.properties.filter(isFailure)).toEqual([]);
});

(await describeWithEngine())('in containers', () => {
  test('a script runs', async () => {
    await runScript({ cluster: 'docker' }, '/status');
  });
});

describeEtcd('with the adapter for etcd', () => {
  test('a script runs', async () => {
    await runScript({ command: 'etcd', adapter: 'etcd' }, '/version');
  });

  test('the replicas are compared after a kill during maintenance', async () => {
    await using cluster = await startCluster({ command: 'etcd', adapter: 'etcd', nodes: 3, out });
    await cluster.writeAtLeader('x');
    await cluster.injectFault({ kind: 'maintenance-kill', target: 'followers:1' });
    await cluster.restart();
    const { judgement } = await cluster.history();
    expect(judgement.properties.find(({ name }) => name === 'status-promises')).toMatchObject({
      examined: { digests: 1 },
    });
  });
});
