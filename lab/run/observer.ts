import * as z from 'zod';
import { EndpointError } from '../cluster/adapters/endpoint.ts';
import type { Cluster } from '../cluster/cluster.ts';
import type { Feature } from '../formats/history/features.ts';
import { cpuWaitMsMin, isExtremeLoad } from '../support/overload.ts';
import { waitReportIntervalMs } from '../formats/history/delays.ts';
import { statusSchema, type Status, type NodeId } from '../formats/history/history.ts';
import { parseJson } from '../support/parse-json.ts';
import type { NodeController } from './node-controller.ts';
import type { Recorder } from './recorder.ts';

const pollEveryMs = 100;
const pollTimeoutMs = 1_000;
const bodyShownMax = 200;
const usageEveryMs = 5_000;
/** A run parses thousands of statuses, and a compiled schema parses faster. */
const compiledStatusSchema = z.compile(statusSchema);

interface StatusPoll {
  readonly sentNs: number;
  readonly body: string;
  readonly status: Status;
}

/**
 * Polls the status of every running node ten times a second, through an endpoint that injected faults do not
 * affect. Records every response, the nodes' network and disk usage, and how long processes waited for a CPU.
 */
export class Observer {
  readonly #cluster: Cluster;
  readonly #keeper: NodeController;
  readonly #recorder: Recorder;
  readonly #latest = new Map<NodeId, StatusPoll>();
  /**
   * The features that each node listed in its latest status. A node's entry remains while the node is down.
   */
  readonly #features = new Map<NodeId, readonly string[]>();
  /**
   * The number of snapshots that each node reports having installed. The map is ordered by the time of each
   * node's latest installation, oldest first.
   */
  readonly #installs = new Map<NodeId, number>();

  constructor(cluster: Cluster, keeper: NodeController, recorder: Recorder) {
    this.#cluster = cluster;
    this.#keeper = keeper;
    this.#recorder = recorder;
  }

  /** Polls until the signal aborts, and then waits for pending polls to finish or time out. */
  async observe(signal: AbortSignal): Promise<void> {
    const polling = this.#keeper.nodes.map(async (node) => {
      while (!signal.aborted) {
        await this.#poll(node);
        await this.#cluster.clock.sleep(pollEveryMs, signal).catch(() => undefined);
      }
    });
    await Promise.all([...polling, this.#recordUsage(signal), this.#recordWaits(signal)]);
  }

  /** Returns the latest status of the node's current incarnation. */
  status(node: NodeId): Status | undefined {
    return this.#keeper.isThere(node) ? this.#latest.get(node)?.status : undefined;
  }

  /**
   * Returns the node's latest status, but only if the status request was sent at or after `sinceNs`. That
   * time is in nanoseconds since the start of the run.
   */
  statusSince(node: NodeId, sinceNs: number): Status | undefined {
    return (this.#latest.get(node)?.sentNs ?? -1) >= sinceNs ? this.status(node) : undefined;
  }

  /**
   * Returns whether every started node lists the feature in its latest status. Returns false if any of them
   * has not reported a status yet.
   */
  everyNodeLists(feature: Feature): boolean {
    return this.#keeper.started.every((node) => this.#features.get(node)?.includes(feature) === true);
  }

  /** The nodes that have reported installing a snapshot, most recent first. */
  get installers(): readonly NodeId[] {
    return [...this.#installs.keys()].toReversed();
  }

  /** The running nodes that claim to be leader, highest term first. */
  get leaders(): readonly NodeId[] {
    return this.#keeper.running
      .filter((node) => this.status(node)?.role === 'leader')
      .sort((a, b) => (this.status(b)?.term ?? 0) - (this.status(a)?.term ?? 0));
  }

  /** The running node that claims to be leader in the highest term. */
  get leader(): NodeId | null {
    return this.leaders[0] ?? null;
  }

  async #poll(node: NodeId): Promise<void> {
    // Nodes that are down are not polled. Paused nodes are still polled, to capture the first status that
    // they report after resuming.
    if (!this.#keeper.isThere(node)) {
      this.#latest.delete(node);
      return;
    }
    const life = this.#keeper.life(node);
    const sentNs = this.#recorder.timeNs();
    try {
      const response = await this.#cluster
        .endpoint(node, 'observer')
        .send({ method: 'GET', path: '/status', timeoutMs: pollTimeoutMs });
      if (response.status !== 200) return;
      this.#recordStatus(node, life, sentNs, response.body);
    } catch (error) {
      if (!(error instanceof EndpointError)) throw error;
    }
  }

  #recordStatus(node: NodeId, life: number, sentNs: number, body: string): void {
    const latest = this.#latest.get(node);
    // An idle node returns the same body every time, so it need not be parsed again.
    const read =
      latest?.body === body
        ? { success: true as const, data: latest.status }
        : compiledStatusSchema.safeParse(parseJson(body));
    if (!read.success) {
      const problem = read.error.issues
        .map(({ path, message }) => `${path.join('.') || 'body'}: ${message}`)
        .join('; ');
      const value = { life, problem, body: body.slice(0, bodyShownMax) };
      this.#recorder.observe({ node, f: 'bad-status', value });
      return;
    }
    this.#features.set(node, read.data.features);
    this.#countInstalls(node, read.data.snapshotsInstalled ?? 0);
    if (life === this.#keeper.life(node)) this.#latest.set(node, { sentNs: sentNs, body, status: read.data });
    const value = { life, asked: sentNs, status: read.data };
    this.#recorder.record({ process: 'observer', type: 'info', node, f: 'status', value });
  }

  async #recordUsage(signal: AbortSignal): Promise<void> {
    const cluster = this.#cluster;
    for (;;) {
      const [sent, disks] = await Promise.all([
        cluster.peerBytesSent(),
        Promise.all(cluster.nodes.map(async (node) => [node, await cluster.diskBytes(node)] as const)),
      ]);
      const diskBytes = Object.fromEntries(
        disks.flatMap(([node, bytes]) => (bytes === undefined || bytes === Infinity ? [] : [[node, bytes]])),
      );
      this.#recorder.observe({ f: 'usage', value: { peerBytesSent: Object.fromEntries(sent), diskBytes } });
      if (signal.aborted) return;
      await cluster.clock.sleep(usageEveryMs, signal).catch(() => undefined);
    }
  }

  /** Records, once a second, how long processes on the nodes' machine waited for a CPU. */
  async #recordWaits(signal: AbortSignal): Promise<void> {
    const cluster = this.#cluster;
    if (cluster.processorWaitMs === undefined) return;
    let recordedMs = cluster.processorWaitMs();
    while (!signal.aborted) {
      await cluster.clock.sleep(waitReportIntervalMs, signal).catch(() => undefined);
      const waitedMs = cluster.processorWaitMs();
      const ms = Math.round(waitedMs - recordedMs);
      const loadPerCore = Math.round(cluster.loadPerCore?.() ?? 0);
      const value = { ms, ...(isExtremeLoad(loadPerCore) && { loadPerCore }) };
      if (ms >= cpuWaitMsMin) this.#recorder.observe({ f: 'processor-wait', value });
      recordedMs = waitedMs;
    }
  }

  #countInstalls(node: NodeId, installs: number): void {
    const before = this.#installs.get(node);
    if (installs > (before ?? 0)) this.#installs.delete(node);
    // The count is stored even if it has decreased, because a restart resets the node's counter to 0.
    if (installs > 0 || before !== undefined) this.#installs.set(node, installs);
  }
}
