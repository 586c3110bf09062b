/**
 * Reuses clusters between test cases with the same settings, because creating a cluster takes longer than
 * running a typical test case.
 */
import type { Cluster, ClusterOptions } from '../../cluster/cluster.ts';
import { HarnessStopped } from '../harness/outcome.ts';
import { heartbeatMs, realNode, harnessNodes, type HarnessSettings } from '../harness/settings.ts';
import { killOnAbort } from '../kill-on-abort.ts';

/** Creates a cluster in which only n1, the node under test, will be started. */
export type OpenCluster = (
  settings: HarnessSettings & Pick<ClusterOptions, 'nodes' | 'alone' | 'heartbeatMs'>,
) => Promise<Cluster>;

export class ClusterPool implements AsyncDisposable {
  readonly #open: OpenCluster;
  readonly #idle: { readonly cluster: Cluster; readonly settings: string }[] = [];
  readonly #uses = new Set<Promise<unknown>>();
  readonly #disposed = new AbortController();
  /** Aborts when the pool is disposed of. The pool then kills the nodes that are still in use. */
  readonly signal = this.#disposed.signal;

  constructor(open: OpenCluster) {
    this.#open = open;
  }

  /** Calls `use` with exclusive access to a cluster, and then returns the cluster to the pool. */
  use<T>(wanted: HarnessSettings, use: (cluster: Cluster) => Promise<T>): Promise<T> {
    const using = this.#use(wanted, use).finally(() => this.#uses.delete(using));
    this.#uses.add(using);
    return using;
  }

  async #use<T>(wanted: HarnessSettings, use: (cluster: Cluster) => Promise<T>): Promise<T> {
    this.signal.throwIfAborted();
    const settings = JSON.stringify(wanted);
    const index = this.#idle.findIndex((idle) => idle.settings === settings);
    const [idle] = this.#idle.splice(Math.max(0, index), 1);
    // If no idle cluster has these settings, close the oldest idle one, so that the pool does not grow.
    if (index < 0) await idle?.cluster[Symbol.asyncDispose]();
    const options = { ...wanted, nodes: harnessNodes, alone: realNode, heartbeatMs };
    const cluster = index < 0 || idle === undefined ? await this.#open(options) : idle.cluster;
    try {
      return await killOnAbort(cluster, [realNode], this.signal, use(cluster));
    } finally {
      this.#idle.push({ cluster, settings });
    }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#disposed.abort(new HarnessStopped('the test runner is disposed'));
    // Test cases and probes may still be running, if the suite has ended early.
    await Promise.allSettled(this.#uses);
    await Promise.all(this.#idle.splice(0).map(({ cluster }) => cluster[Symbol.asyncDispose]()));
  }
}
