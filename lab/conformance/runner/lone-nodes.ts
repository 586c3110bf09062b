/** Clusters of which one node runs for real, as a process or in a container. The lab plays the others. */
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { ChosenCluster } from '../../cluster/choose-cluster.ts';
import type { Cluster } from '../../cluster/cluster.ts';
import { watchLoopLag } from '../../run/loop-lag.ts';
import type { OpenCluster } from './cluster-pool.ts';

export interface LoneNode extends Pick<ChosenCluster, 'create' | 'source' | 'kind'> {
  readonly env: Readonly<Record<string, string>>;
  /**
   * True for course code, which persists only through the lab's Persister. That flushes before it returns, so a kill
   * loses exactly what a power cut would, and power cuts can be tested without root.
   */
  readonly labSyncsWrites?: boolean | undefined;
}

const readyTimeoutMsDefault = 10_000;
/** In this process: each cluster needs a name of its own. */
let clusterCount = 0;

export class LoneNodes implements AsyncDisposable {
  readonly #node: LoneNode;
  readonly #readyTimeoutMs: number;
  readonly #logDirectory: string;
  readonly #stopWatching: () => void;
  /** How often the lab has stood still. It then hears many messages at once, and perhaps in another order. */
  standstills = 0;

  private constructor(node: LoneNode, readyTimeoutMs: number, logDirectory: string) {
    this.#node = node;
    this.#readyTimeoutMs = readyTimeoutMs;
    this.#logDirectory = logDirectory;
    this.#stopWatching = watchLoopLag(() => {
      this.standstills += 1;
    });
  }

  static async prepare(node: LoneNode, readyTimeoutMs = readyTimeoutMsDefault): Promise<LoneNodes> {
    return new LoneNodes(node, readyTimeoutMs, await mkdtemp(join(tmpdir(), 'raft-lab-lone-')));
  }

  open({ voters, ...settings }: Parameters<OpenCluster>[0]): Promise<Cluster> {
    const { create, source, env } = this.#node;
    clusterCount += 1;
    return create({
      ...settings,
      runId: `lone-${process.pid}-${Date.now().toString(36)}-${clusterCount}`,
      source,
      voters: settings.nodes.slice(0, voters),
      logDirectory: this.#logDirectory,
      // Nobody reads it here, and it takes the node's time.
      env: { ...env, RAFT_TRACE: 'off' },
      readyTimeoutMs: this.#readyTimeoutMs,
    });
  }

  get labSyncsWrites(): boolean | undefined {
    return this.#node.labSyncsWrites;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#stopWatching();
    await rm(this.#logDirectory, { recursive: true, force: true });
  }
}
