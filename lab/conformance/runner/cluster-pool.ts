/**
 * Reuses clusters between test cases with the same settings, because creating a cluster takes longer than
 * running a typical test case.
 */
import type { Cluster, ClusterOptions } from '../../cluster/cluster.ts';
import { HarnessStopped } from '../harness/outcome.ts';
import { heartbeatMs, realNode, harnessNodes, type HarnessSettings } from '../harness/settings.ts';
import { killOnAbort } from '../../cluster/kill-on-abort.ts';

/** Creates a cluster in which only n1, the node under test, will be started. */
export type OpenCluster = (
  settings: HarnessSettings & Pick<ClusterOptions, 'nodes' | 'alone' | 'heartbeatMs'>,
) => Promise<Cluster>;

/**
 * The pool keeps one spare cluster for each that is in use, up to this many. Beyond that, opening a cluster
 * closes the one that has been idle longest.
 */
const sparesMax = 8;

export class CaseClusterPool implements AsyncDisposable {
  readonly #open: OpenCluster;
  readonly #idle: { readonly cluster: Cluster; readonly settings: string }[] = [];
  readonly #uses = new Set<Promise<unknown>>();
  readonly #disposed = new AbortController();
  /** Aborts when the pool is disposed of. The pool then kills the nodes that are still in use. */
  readonly signal: AbortSignal = this.#disposed.signal;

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
    const [idle] = index < 0 ? [] : this.#idle.splice(index, 1);
    if (idle === undefined && this.#idle.length > Math.min(sparesMax, this.#uses.size))
      await this.#idle.shift()?.cluster[Symbol.asyncDispose]();
    const options = { ...wanted, nodes: harnessNodes, alone: realNode, heartbeatMs };
    const cluster = idle?.cluster ?? (await this.#open(options));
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
