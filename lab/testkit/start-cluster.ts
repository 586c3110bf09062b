import { randomSeed } from '../formats/plan/generate/generate-plan.ts';
import { planOptionsForAdapter } from '../adapters/load-adapter.ts';
import { openRun } from './open-run.ts';
import { manualPlan } from '../formats/plan/generate/manual-plan.ts';
import { defaultNodesOf, type NodeSettings } from './settings.ts';
import { TestCluster } from './test-cluster.ts';
import { TestRun } from './test-run.ts';
import { usage } from '../support/lab-error.ts';

export interface ClusterSettings extends NodeSettings {
  /** The number of nodes, which are named n1, n2, … Default 3, unless the adapter fixes it. */
  readonly nodes?: number;
  /** The number of spare nodes that can be added to the configuration later. Default 0. */
  readonly spares?: number;
}

const runsByCluster = new WeakMap<TestCluster, TestRun>();

/** Returns the run behind a cluster, which is hidden from the user. */
export function runOf(cluster: TestCluster): TestRun {
  const run = runsByCluster.get(cluster);
  if (run === undefined) throw usage('This cluster was not started by startCluster.');
  return run;
}

const rateDefault = 200;

/**
 * Starts a cluster. Resolves when all nodes are up and a leader is elected, or after 10 s without a leader.
 * Rejects with a `LabError` if the cluster cannot be created, and with the node's output if a node fails to
 * start.
 */
export function startCluster(settings: ClusterSettings = {}): Promise<TestCluster> {
  return startClusterWith(openRun, settings);
}

/** Like `startCluster`, but `open` prepares the run. The lab's own tests pass a simulated run. */
export async function startClusterWith(
  open: typeof openRun,
  settings: ClusterSettings,
): Promise<TestCluster> {
  const { nodes = await defaultNodesOf(settings), spares = 0, seed = randomSeed() } = settings;
  const suited = await planOptionsForAdapter(settings.adapter);
  const plan = manualPlan({ seed, nodes, spares, rate: rateDefault, ...suited });
  const run = new TestRun(plan, await open(settings, plan));
  await run.started();
  const cluster = new TestCluster(run);
  runsByCluster.set(cluster, run);
  return cluster;
}
