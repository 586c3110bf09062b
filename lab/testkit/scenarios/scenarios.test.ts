/** Runs the ready-made scenarios in the simulator. `real-clusters.system.test.ts` runs them with real processes. */
import { describe, expect, test } from '@jest/globals';
import { assertPassed } from '../assertions.ts';
import { runScenarioOn, type ScenarioResult } from '../run-scenario.ts';
import type { ScriptedScenario } from '../scenario.ts';
import type { NodeSettings } from '../settings.ts';
import { simulatedCluster } from '../testdata/simulated-cluster.ts';
import { scenarios } from './index.ts';

async function simulate(scenario: ScriptedScenario, settings: NodeSettings = {}): Promise<ScenarioResult> {
  await using cluster = await simulatedCluster({ ...settings, nodes: scenario.nodes });
  return await runScenarioOn(cluster, scenario);
}

const onlyWrites: ScriptedScenario = {
  name: 'only-writes',
  nodes: 3,
  async run(cluster) {
    await cluster.writeAtLeader('x');
  },
};

describe.each(Object.values(scenarios))('$name', (scenario) => {
  const { catches: mutant = '', nodes } = scenario;

  test('passes with the reference node', async () => {
    assertPassed(await simulate(scenario));
  });

  test('passes with a Raft that has few of the extensions of the thesis', async () => {
    // A node without leader stickiness does not list the feature `membership`.
    const stickiness = scenario.features?.includes('membership') === true ? '' : ',no-leader-stickiness';
    const variant = `no-pre-vote,no-check-quorum,no-no-op,only-leader-serves${stickiness}`;
    assertPassed(await simulate(scenario, { variant }));
  });

  test('fails with its mutant, which passes without the steps of the scenario', async () => {
    expect((await simulate(scenario, { mutant })).outcome).toBe('failed');
    assertPassed(await simulate({ ...onlyWrites, nodes }, { mutant }));
  });
});

describe('a scenario does not pass', () => {
  test('if the node lacks a feature that it needs', async () => {
    // Simulated nodes list every real feature.
    const result = await simulate({ ...onlyWrites, features: ['snapshot', 'leases' as never] });
    expect(result.outcome).toBe('skipped');
    expect(() => assertPassed(result)).toThrow('"leases"');
  });

  test('if a wait times out', async () => {
    const result = await simulate({
      ...onlyWrites,
      async run(cluster) {
        await cluster.writeAtLeader('x');
        await cluster.waitFor('the-impossible', () => false, { timeoutMs: 100 });
      },
    });
    expect([result.outcome, result.history?.verdict]).toEqual(['inconclusive', 'pass']);
    expect(() => assertPassed(result)).toThrow('the-impossible');
  });

  test('if the follower catches up without a snapshot', async () => {
    const result = await simulate(scenarios.partitionDuringSnapshotInstall, {
      variant: 'keeps-trailing-entries',
    });
    expect(result.outcome).toBe('inconclusive');
  });
});

test('a scenario that throws an error of its own rejects with that error', async () => {
  const error = new Error('from the scenario');
  await expect(simulate({ ...onlyWrites, run: () => Promise.reject(error) })).rejects.toBe(error);
});

test('a test lets a node fall behind, and restarts the nodes of one kill one by one', async () => {
  await using cluster = await simulatedCluster();
  await cluster.writeAtLeader('x');
  await cluster.fallBehind('n2');
  expect(await cluster.status('n2')).toMatchObject({ snapshotsInstalled: 1 });
  expect((await cluster.kill('all')).nodes).toEqual(cluster.nodes);
  await cluster.restart('n2');
  expect([await cluster.status('n1'), await cluster.status('n2')]).toMatchObject([undefined, { id: 'n2' }]);
  expect((await cluster.history()).verdict).toBe('pass');
});
