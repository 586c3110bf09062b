/** Creates clusters in which a single real node runs, as a process or in a container. */
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { BuiltNode } from '../../hosts/choose-cluster.ts';
import type { Cluster } from '../../cluster/cluster.ts';
import { StallDetector } from '../../support/load-meter.ts';
import type { OpenCluster } from './cluster-pool.ts';

/** The node contract gives a node this long to start. */
const readyTimeoutMsDefault = 10_000;
/** The number of clusters created so far. It is part of each cluster's name, to make the name unique. */
let clusterCount = 0;

export class NodeLauncher implements AsyncDisposable {
  readonly #node: BuiltNode;
  readonly #readyTimeoutMs: number;
  readonly #logDirectory: string;
  readonly stalls = new StallDetector();

  private constructor(node: BuiltNode, readyTimeoutMs: number, logDirectory: string) {
    this.#node = node;
    this.#readyTimeoutMs = readyTimeoutMs;
    this.#logDirectory = logDirectory;
  }

  static async prepare(node: BuiltNode, readyTimeoutMs = readyTimeoutMsDefault): Promise<NodeLauncher> {
    return new NodeLauncher(node, readyTimeoutMs, await mkdtemp(join(tmpdir(), 'raft-lab-lone-')));
  }

  async open({ voters, ...settings }: Parameters<OpenCluster>[0]): Promise<Cluster> {
    const { create, source, spec } = this.#node;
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
      env: { ...spec.env, RAFT_TRACE: 'off' },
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
