import { randomSeed } from '../formats/plan/generate/generate-plan.ts';
import type { Plan } from '../formats/plan/plan.ts';
import type { RunOutcome } from '../run/run.ts';
import { planOptionsForAdapter } from '../cluster/adapters/load-adapter.ts';
import { ManualDriver } from '../run/manual-driver.ts';
import { openRun, type OpenRun } from './open-run.ts';
import { manualPlan } from '../formats/plan/generate/manual-plan.ts';
import { adapterOf, type NodeSettings } from './settings.ts';
import { describeFailure } from './describe-failure.ts';
import { TestCluster } from './test-cluster.ts';
import { outOfTime } from './test-time.ts';
import { usage } from '../support/lab-error.ts';

export interface ClusterSettings extends NodeSettings {
  /** The number of nodes, which are named n1, n2, … Default 3. */
  readonly nodes?: number;
  /** The number of spare nodes that can be added to the configuration later. Default 0. */
  readonly spares?: number;
}

/** The state of a cluster that `runWorkload` needs, but that is hidden from the user. */
export interface ClusterInternals {
  readonly plan: Plan;
  readonly driver: ManualDriver;
  readonly opened: OpenRun;
  readonly outcome: Promise<RunOutcome>;
  readonly stop: (reason: unknown) => void;
  /** Whether a workload has been run. */
  used: boolean;
}

const internalsByCluster = new WeakMap<TestCluster, ClusterInternals>();

export function internalsOf(cluster: TestCluster): ClusterInternals {
  const internals = internalsByCluster.get(cluster);
  if (internals === undefined) throw usage('This cluster was not started by startCluster.');
  return internals;
}

const rateDefault = 200;
const nodesDefault = 3;

/**
 * Starts a cluster. Resolves when all nodes are up and a leader is elected, or after 10 s without a leader.
 * Rejects with a `LabError` if the cluster cannot be created, and with the node's output if a node fails to
 * start.
 */
export async function startCluster(settings: ClusterSettings = {}): Promise<TestCluster> {
  const { nodes = nodesDefault, spares = 0, seed = randomSeed() } = settings;
  using time = outOfTime();
  const suited = await planOptionsForAdapter(adapterOf(settings));
  const plan = manualPlan({ seed, nodes, spares, rate: rateDefault, ...suited });
  const opened = await openRun(settings, plan);
  const driver = new ManualDriver(plan);
  const stopping = new AbortController();
  const outcome = opened.start(stopping.signal, driver);
  outcome.finally(() => driver.finish()).catch(() => undefined);
  const dispose = async () => {
    stopping.abort('the cluster was disposed of');
    const { removed } = await outcome;
    await removed.catch((error: unknown) => {
      process.stderr.write(`raft-lab: cleanup failed: ${String(error)}\n`);
    });
  };
  const started = await Promise.race([
    driver.staged.then(() => true),
    outcome.then(() => false),
    time.expired,
  ]).catch(async (error: unknown) => {
    await dispose();
    throw error;
  });
  if (!started) {
    await dispose();
    throw await startupError(opened, await outcome, plan);
  }
  const cluster = new TestCluster(plan.nodes, opened.directory, driver, dispose);
  internalsByCluster.set(cluster, {
    plan,
    driver,
    opened,
    outcome,
    stop: (reason) => stopping.abort(reason),
    used: false,
  });
  return cluster;
}

async function startupError(opened: OpenRun, outcome: RunOutcome, plan: Plan): Promise<Error> {
  if (outcome.failure !== undefined) return outcome.failure;
  const history = await opened.finish(outcome, plan);
  return new Error(`The cluster did not start.\n\n${describeFailure(history, history.judgement.properties)}`);
}
