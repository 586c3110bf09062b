/** Clusters that are kept for the next question that needs the same: to make one takes longer than to ask. */
import type { Cluster, ClusterOptions } from '../../cluster/cluster.ts';
import { heartbeatMs, realNode, harnessNodes, type HarnessSettings } from '../harness/settings.ts';

/** Makes a cluster of which only n1 will run. */
export type OpenCluster = (
  settings: HarnessSettings & Pick<ClusterOptions, 'nodes' | 'alone' | 'heartbeatMs'>,
) => Promise<Cluster>;

export class IdleClusters implements AsyncDisposable {
  readonly #open: OpenCluster;
  readonly #idle: { readonly cluster: Cluster; readonly settings: string }[] = [];

  readonly #uses = new Set<Promise<unknown>>();

  constructor(open: OpenCluster) {
    this.#open = open;
  }

  /** Calls `use` with a cluster that no one else has, and keeps it afterwards. */
  use<T>(wanted: HarnessSettings, use: (cluster: Cluster) => Promise<T>): Promise<T> {
    const using = this.#use(wanted, use).finally(() => this.#uses.delete(using));
    this.#uses.add(using);
    return using;
  }

  async #use<T>(wanted: HarnessSettings, use: (cluster: Cluster) => Promise<T>): Promise<T> {
    const settings = JSON.stringify(wanted);
    const place = this.#idle.findIndex((idle) => idle.settings === settings);
    const [kept] = this.#idle.splice(Math.max(0, place), 1);
    // One of another kind makes room.
    if (place < 0) await kept?.cluster[Symbol.asyncDispose]();
    const options = { ...wanted, nodes: harnessNodes, alone: realNode, heartbeatMs };
    const cluster = place < 0 || kept === undefined ? await this.#open(options) : kept.cluster;
    try {
      return await use(cluster);
    } finally {
      this.#idle.push({ cluster, settings });
    }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    // After an error in one use, the others may still be running.
    await Promise.allSettled(this.#uses);
    await Promise.all(this.#idle.splice(0).map(({ cluster }) => cluster[Symbol.asyncDispose]()));
  }
}
