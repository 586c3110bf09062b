import { EndpointError } from '../cluster/adapters/endpoint.ts';
import type { Cluster } from '../cluster/cluster.ts';
import type { Feature } from '../formats/history/features.ts';
import { cpuWaitMsMin } from '../support/overload.ts';
import { waitReportIntervalMs } from '../formats/history/hold-ups.ts';
import { statusSchema, type Status, type NodeId } from '../formats/history/history.ts';
import { parseJson } from '../support/parse-json.ts';
import type { NodeKeeper } from './node-keeper.ts';
import type { Recorder } from './recorder.ts';

const pollEveryMs = 100;
const pollTimeoutMs = 1_000;
const bodyShownMax = 200;
const usageEveryMs = 5_000;

interface Answer {
  readonly askedNs: number;
  readonly body: string;
  readonly status: Status;
}

/**
 * Asks every running node for its status, ten times a second, through an entrance that no fault touches, and
 * records every answer, and the bytes that it uses.
 */
export class Observer {
  readonly #cluster: Cluster;
  readonly #keeper: NodeKeeper;
  readonly #recorder: Recorder;
  readonly #latest = new Map<NodeId, Answer>();
  /** The features in each node's last answer, also if the node is down now. */
  readonly #features = new Map<NodeId, readonly string[]>();
  /**
   * How often a snapshot brought each node up to date, by its own last word; the latest to say more comes
   * last.
   */
  readonly #installs = new Map<NodeId, number>();

  constructor(cluster: Cluster, keeper: NodeKeeper, recorder: Recorder) {
    this.#cluster = cluster;
    this.#keeper = keeper;
    this.#recorder = recorder;
  }

  /** Polls until the signal is given; then the polls under way end with their limit. */
  async observe(signal: AbortSignal): Promise<void> {
    const polling = this.#keeper.nodes.map(async (node) => {
      while (!signal.aborted) {
        await this.#poll(node);
        await this.#cluster.clock.sleep(pollEveryMs, signal).catch(() => undefined);
      }
    });
    await Promise.all([...polling, this.#recordUsage(signal), this.#recordWaits(signal)]);
  }

  /** A node's last status in its present life. */
  status(node: NodeId): Status | undefined {
    return this.#keeper.isThere(node) ? this.#latest.get(node)?.status : undefined;
  }

  /** The same, if it was asked for at `sinceNs` (of the recorder's clock) or later. */
  statusSince(node: NodeId, sinceNs: number): Status | undefined {
    return (this.#latest.get(node)?.askedNs ?? -1) >= sinceNs ? this.status(node) : undefined;
  }

  /**
   * Whether every node that was started has the feature, by its own last word. A node that has said nothing yet
   * promises nothing.
   */
  everyNodeLists(feature: Feature): boolean {
    return this.#keeper.started.every((node) => this.#features.get(node)?.includes(feature) === true);
  }

  /** Nodes that have said that a snapshot brought them up to date, the latest first. */
  get installers(): readonly NodeId[] {
    return [...this.#installs.keys()].toReversed();
  }

  /** The nodes that claim to lead, of those that run, with the highest term first. */
  get leaders(): readonly NodeId[] {
    return this.#keeper.running
      .map((node) => ({ node, status: this.status(node) }))
      .filter(({ status }) => status?.role === 'leader')
      .sort((a, b) => (b.status?.term ?? 0) - (a.status?.term ?? 0))
      .map(({ node }) => node);
  }

  /** The one that claims it in the highest term. */
  get leader(): NodeId | null {
    return this.leaders[0] ?? null;
  }

  async #poll(node: NodeId): Promise<void> {
    // A node that is down is not asked. A paused one is, since its first answer afterwards is of interest.
    if (!this.#keeper.isThere(node)) {
      this.#latest.delete(node);
      return;
    }
    const life = this.#keeper.life(node);
    const sentNs = this.#recorder.timeNs();
    try {
      const answer = await this.#cluster
        .endpoint(node, 'observer')
        .send({ method: 'GET', path: '/status', timeoutMs: pollTimeoutMs });
      if (answer.status !== 200) return;
      this.#take(node, life, sentNs, answer.body);
    } catch (error) {
      if (!(error instanceof EndpointError)) throw error;
    }
  }

  #take(node: NodeId, life: number, sentNs: number, body: string): void {
    const latest = this.#latest.get(node);
    // A node that has nothing to do answers in the same words every time.
    const read =
      latest?.body === body
        ? { success: true as const, data: latest.status }
        : statusSchema.safeParse(parseJson(body));
    if (!read.success) {
      const problem = read.error.issues
        .map(({ path, message }) => `${path.join('.') || 'body'}: ${message}`)
        .join('; ');
      const value = { life, problem, body: body.slice(0, bodyShownMax) };
      this.#recorder.observe({ node, f: 'bad-status', value });
      return;
    }
    this.#features.set(node, read.data.features);
    this.#count(node, read.data.snapshotsInstalled ?? 0);
    if (life === this.#keeper.life(node))
      this.#latest.set(node, { askedNs: sentNs, body, status: read.data });
    this.#recorder.observe({ node, f: 'status', value: { life, asked: sentNs, status: read.data } });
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

  /** How long, second by second, something on the nodes' machine waited for a processor. */
  async #recordWaits(signal: AbortSignal): Promise<void> {
    const cluster = this.#cluster;
    if (cluster.processorWaitMs === undefined) return;
    let toldMs = cluster.processorWaitMs();
    while (!signal.aborted) {
      await cluster.clock.sleep(waitReportIntervalMs, signal).catch(() => undefined);
      const waitedMs = cluster.processorWaitMs();
      const ms = Math.round(waitedMs - toldMs);
      if (ms >= cpuWaitMsMin) this.#recorder.observe({ f: 'processor-wait', value: { ms } });
      toldMs = waitedMs;
    }
  }

  #count(node: NodeId, installs: number): void {
    const before = this.#installs.get(node);
    if (installs > (before ?? 0)) this.#installs.delete(node);
    // The count begins anew with each life of the node.
    if (installs > 0 || before !== undefined) this.#installs.set(node, installs);
  }
}
