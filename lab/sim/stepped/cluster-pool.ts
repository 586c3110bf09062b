/** Lends stepped clusters to one scenario after another. To empty a cluster is much quicker than to create one. */
import { randomBytes } from 'node:crypto';
import { addAbortListener } from 'node:events';
import { mkdir, rm } from 'node:fs/promises';
import { join } from 'node:path';
import type { Cluster, ClusterOptions } from '../../cluster/cluster.ts';
import type { Stepping } from '../../disks/stepper.ts';
import type { BuiltNode } from '../../hosts/choose-cluster.ts';
import { runDirectoryOf } from '../../os/run-directory.ts';
import { numberedNodes } from '../../scenario/node-ids.ts';
import type { Scenario } from '../../scenario/scenario.ts';
import { RealCluster, type RealOptions } from './real-cluster.ts';

/** More than any scenario writes. It is no higher, because a node may keep a share of it behind each snapshot. */
const neverCompacts = 250;
/** The clocks start up to this far apart, because many nodes seed their random numbers with the time. */
const offsetMsMax = 20;

export type PoolSettings = Pick<ClusterOptions, 'heartbeatMs' | 'electionMs' | 'readyTimeoutMs'>;

interface Pooled {
  readonly key: string;
  readonly cluster: Cluster;
  user?: RealCluster;
}

export class ClusterPool implements AsyncDisposable {
  readonly #node: BuiltNode;
  readonly #settings: PoolSettings;
  readonly #signal: AbortSignal;
  readonly #idle = new Set<Pooled>();

  /** @param signal ends all runs */
  constructor(node: BuiltNode, settings: PoolSettings, signal: AbortSignal) {
    this.#signal = signal;
    this.#node = node;
    this.#settings = settings;
  }

  /** A cluster is used again only after an orderly run, and a store's never, because its adapter may remember the run. */
  async lend<Result>(
    { nodes, compactEvery = neverCompacts }: Pick<Scenario, 'nodes' | 'compactEvery'>,
    options: RealOptions & { readonly stepping: Stepping },
    use: (cluster: RealCluster) => Promise<Result>,
  ): Promise<Result> {
    const key = `${nodes} ${options.stepping}`;
    const pooled =
      this.#idle.values().find((each) => each.key === key) ??
      (await this.#create(key, nodes, options.stepping));
    this.#idle.delete(pooled);
    await using unlessKept = new AsyncDisposableStack();
    const cluster = unlessKept.use(pooled.cluster);
    const steppers = cluster.steppers ?? new Map<string, never>();
    for (const stepper of steppers.values()) {
      stepper.snapshotEntries = compactEvery;
      stepper.resetClock(Math.random() * offsetMsMax);
    }
    const user = (pooled.user = new RealCluster(cluster, steppers, options));
    using _ = addAbortListener(this.#signal, () => user.abort());
    const result = await use(user);
    if ((user.limit ?? user.crash ?? this.#node.spec.adapter) !== undefined) return result;
    await Promise.all(cluster.nodes.map((node) => cluster.kill(node).then(() => cluster.wipe(node))));
    unlessKept.move();
    this.#idle.add(pooled);
    return result;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.all([...this.#idle].map(async ({ cluster }) => cluster[Symbol.asyncDispose]()));
    this.#idle.clear();
  }

  async #create(key: string, size: number, stepping: Stepping): Promise<Pooled> {
    const { create, source, spec } = this.#node;
    const runId = `steps-${randomBytes(5).toString('hex')}`;
    // The cluster removes its directory. Each scenario keeps its own part of the logs in memory.
    const logDirectory = join(runDirectoryOf(runId), '.logs');
    await mkdir(logDirectory, { recursive: true });
    const nodes = numberedNodes(size);
    const cluster = await create({
      ...this.#settings,
      ...{ runId, source, logDirectory, stepping, nodes, voters: nodes, env: spec.env },
      snapshotEntries: neverCompacts,
      powerCuts: true,
      isPooled: true,
      // With real clocks, a failed start accuses the node, and so needs the control experiments.
      isTrial: stepping === 'stepped',
    }).catch(async (error: unknown) => {
      await rm(runDirectoryOf(runId), { recursive: true, force: true });
      throw error;
    });
    const pooled: Pooled = { key, cluster };
    cluster.onExit((exit) => pooled.user?.seeExit(exit));
    cluster.printListeners?.add((node, line) => pooled.user?.node(node).print(line));
    return pooled;
  }
}
