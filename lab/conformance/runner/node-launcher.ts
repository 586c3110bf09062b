/** Creates clusters in which a single real node runs, as a process or in a container. */
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { ChosenCluster } from '../../cluster/choose-cluster.ts';
import type { Cluster } from '../../cluster/cluster.ts';
import { StallDetector } from '../../support/load-meter.ts';
import type { OpenCluster } from './cluster-pool.ts';

export interface SingleNode extends Pick<ChosenCluster, 'create' | 'source' | 'kind'> {
  readonly env: Readonly<Record<string, string>>;
  /**
   * True if the node is a student's raft.go, which saves its state only through the lab's `Persister`. The
   * `Persister` flushes every write before returning, so a power cut would lose no more data than a kill. The
   * lab can therefore use a kill in place of a power cut.
   */
  readonly labSyncsWrites?: boolean | undefined;
}

const readyTimeoutMsDefault = 10_000;
/** The number of clusters created so far. It is part of each cluster's name, to make the name unique. */
let clusterCount = 0;

export class NodeLauncher implements AsyncDisposable {
  readonly #node: SingleNode;
  readonly #readyTimeoutMs: number;
  readonly #logDirectory: string;
  readonly stalls = new StallDetector();

  private constructor(node: SingleNode, readyTimeoutMs: number, logDirectory: string) {
    this.#node = node;
    this.#readyTimeoutMs = readyTimeoutMs;
    this.#logDirectory = logDirectory;
  }

  static async prepare(node: SingleNode, readyTimeoutMs = readyTimeoutMsDefault): Promise<NodeLauncher> {
    return new NodeLauncher(node, readyTimeoutMs, await mkdtemp(join(tmpdir(), 'raft-lab-lone-')));
  }

  async open({ voters, ...settings }: Parameters<OpenCluster>[0]): Promise<Cluster> {
    const { create, source, env } = this.#node;
    // Each cluster has its own log, from which a failed test case takes the node's output.
    const logDirectory = await mkdtemp(join(this.#logDirectory, 'cluster-'));
    clusterCount += 1;
    return create({
      ...settings,
      runId: `lone-${process.pid}-${Date.now().toString(36)}-${clusterCount}`,
      source,
      voters: settings.nodes.slice(0, voters),
      logDirectory,
      // The harness does not read traces, and printing them slows the node down.
      env: { ...env, RAFT_TRACE: 'off' },
      readyTimeoutMs: this.#readyTimeoutMs,
    });
  }

  get labSyncsWrites(): boolean | undefined {
    return this.#node.labSyncsWrites;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.stalls[Symbol.dispose]();
    await rm(this.#logDirectory, { recursive: true, force: true });
  }
}
