import type { Cluster } from '../cluster/cluster.ts';
import type { Feature } from '../formats/plan/features.ts';
import { guaranteesOf, type Guarantees } from '../formats/history/guarantees.ts';
import type { PartialStatus, Status, NodeId } from '../formats/history/history.ts';
import { StatusParser } from './client/status-parser.ts';
import { storeClient } from './client/choose-client.ts';
import { Candidacies } from './candidacies.ts';
import type { NodeController } from './node-controller.ts';
import { PollDemand } from './poll-demand.ts';
import type { Recorder } from './recorder.ts';
import { recordLoad } from './record-load.ts';
import { RecentWrites } from './recent-writes.ts';

/** Below the shortest default election timeout, so that few leaders go unseen. `promptPollGapMs` depends on it. */
const pollEveryMs = 100;
/** A timer may fire this much early, which must not cause a second poll. */
const earlyMs = 2;
/** Must exceed a busy node's response time. A node is not polled again while a poll is open. */
const pollTimeoutMs = 1_000;
/** Rare, because measuring a node's disk costs far more than a status does. */
const usageEveryMs = 5_000;

interface StatusPoll {
  readonly sentNs: number;
  readonly life: number;
  readonly reported: PartialStatus;
  /** `reported` with defaults for a missing role or term. It is never recorded in that case. */
  readonly status: Status;
  /** Since when the node has had its role. */
  readonly sinceNs: number;
}

/**
 * Polls the status of every running node ten times a second, through an endpoint that injected faults do not
 * affect. Records every response, the nodes' network and disk usage, and how long processes waited for a CPU.
 * A pooled cluster skips some polls (`poll-demand.ts`).
 */
export class Observer {
  /** The clients report their writes here, if the nodes have an adapter. */
  readonly writes = new RecentWrites();
  /** What the statuses have contained so far. `leaderTerm` is the role of a leader together with its term. */
  readonly hasSeen = { status: false, role: false, leader: false, leaderTerm: false };
  readonly #cluster: Cluster;
  readonly #guarantees: Guarantees;
  readonly #controller: NodeController;
  readonly #recorder: Recorder;
  readonly #latest = new Map<NodeId, StatusPoll>();
  readonly #parsers = new Map<NodeId, StatusParser>();
  /**
   * The features that each node listed in its latest status. A node's entry remains while the node is down.
   */
  readonly #features = new Map<NodeId, readonly string[]>();
  /**
   * The number of snapshots that each node reports having installed. The map is ordered by the time of each
   * node's latest installation, oldest first.
   */
  readonly #installs = new Map<NodeId, number>();
  readonly #installedNs = new Map<NodeId, number>();
  readonly #candidacies = new Candidacies();
  /** Set for a pooled cluster. */
  readonly #demand: PollDemand | undefined;
  #isObserving = false;

  constructor(cluster: Cluster, controller: NodeController, recorder: Recorder, isPooled = false) {
    this.#cluster = cluster;
    this.#guarantees = guaranteesOf(cluster);
    this.#controller = controller;
    this.#recorder = recorder;
    if (isPooled) {
      this.#demand = new PollDemand();
      recorder.onEvent((event) => this.#demand?.see(event));
    }
    cluster.onSnapshotInstall?.((node) => {
      if (!this.#isObserving) return;
      recorder.observe({ f: 'snapshot-install', node, value: {} });
      this.#installedNs.set(node, recorder.timeNs());
    });
  }

  /** Polls until the signal aborts, and then waits for pending polls to finish or time out. */
  async observe(signal: AbortSignal): Promise<void> {
    this.#isObserving = true;
    const polling =
      this.#demand === undefined
        ? this.#controller.nodes.map((node) => this.#pollSteadily(node, signal))
        : [this.#pollOnDemand(this.#demand, signal)];
    await Promise.all([
      ...polling,
      this.#recordUsage(signal),
      recordLoad(this.#cluster, this.#recorder, signal),
    ]);
    this.#isObserving = false;
  }

  /** Evaluates the condition of a wait, and keeps the statuses that it waits for up to date. */
  evaluate(holds: () => boolean): boolean {
    return this.#demand?.evaluate(holds) ?? holds();
  }

  /** Returns the latest status of the node's current incarnation. */
  status(node: NodeId): Status | undefined {
    this.#demand?.onRead(node);
    return this.#controller.isThere(node) ? this.#latest.get(node)?.status : undefined;
  }

  /**
   * Returns the node's latest status, but only if the status request was sent at or after `sinceNs`. That
   * time is in nanoseconds since the start of the run.
   */
  statusSince(node: NodeId, sinceNs: number): Status | undefined {
    this.#demand?.onRead(node);
    const poll = this.#latest.get(node);
    // A node without a status is polled only once in each incarnation.
    const isCurrent = poll !== undefined && (poll.sentNs >= sinceNs || poll.reported.hasStatus === false);
    return isCurrent ? this.status(node) : undefined;
  }

  /**
   * Returns whether every started node lists the feature in its latest status. Returns false if any of them
   * has not reported a status yet.
   */
  everyNodeLists(feature: Feature): boolean {
    return this.#controller.started.every((node) => this.#features.get(node)?.includes(feature) === true);
  }

  /** The nodes that have reported installing a snapshot, most recent first. */
  get installers(): readonly NodeId[] {
    return [...this.#installs.keys()].toReversed();
  }

  /** Whether the nodes' output or status shows their snapshot installs. */
  get seesInstalls(): boolean {
    const isCounted = this.#latest.values().some(({ status }) => status.snapshotsInstalled !== undefined);
    return isCounted || this.#cluster.onSnapshotInstall !== undefined;
  }

  hasInstalled(node: NodeId, sinceNs: number): boolean {
    this.#demand?.onRead(node);
    return (this.#installedNs.get(node) ?? -1) >= sinceNs;
  }

  /** Whether a status since this time has shown a second node that campaigned for one term. */
  hadTwoCandidates(sinceNs: number): boolean {
    for (const node of this.#controller.running) this.#demand?.onRead(node);
    return this.#candidacies.contestedNs >= sinceNs;
  }

  /** The running nodes that claim to be leader, highest term first. Without terms, the newest claim is first. */
  get leaders(): readonly NodeId[] {
    const rank = (node: NodeId): number => {
      const poll = this.#latest.get(node);
      return poll?.reported.term ?? poll?.sinceNs ?? 0;
    };
    return this.#controller.running
      .filter((node) => this.status(node)?.role === 'leader')
      .sort((a, b) => rank(b) - rank(a));
  }

  /** The first of `leaders`. If no node with an adapter has ever claimed to be leader, this is a guess. */
  get leader(): NodeId | null {
    return (
      (this.hasSeen.leader ? this.leaders[0] : this.writes.likelyLeader(this.#controller.running)) ?? null
    );
  }

  async #pollSteadily(node: NodeId, signal: AbortSignal): Promise<void> {
    while (!signal.aborted) {
      await this.#poll(node);
      await this.#cluster.clock.sleep(pollEveryMs, signal).catch(() => undefined);
    }
  }

  /** Polls the nodes of all clusters together, so that the lab and the proxy wake up once for all of them. */
  async #pollOnDemand(demand: PollDemand, signal: AbortSignal): Promise<void> {
    const pending = new Map<NodeId, Promise<unknown>>();
    const errors: unknown[] = [];
    while (!signal.aborted && errors.length === 0) {
      for (const node of this.#controller.nodes) {
        const isKnown =
          this.#controller.isThere(node) && this.#latest.get(node)?.life === this.#controller.life(node);
        if (pending.has(node) || (!demand.takeTurn(node) && isKnown)) continue;
        pending.set(
          node,
          this.#poll(node).then(
            () => pending.delete(node),
            (error: unknown) => errors.push(error),
          ),
        );
      }
      const sinceTickMs = ((performance.now() + earlyMs) % pollEveryMs) - earlyMs;
      await this.#cluster.clock.sleep(pollEveryMs - sinceTickMs, signal).catch(() => undefined);
    }
    await Promise.all(pending.values());
    if (errors.length > 0) throw errors[0];
  }

  async #poll(node: NodeId): Promise<void> {
    // Nodes that are down are not polled. Paused nodes are still polled, to capture the first status that
    // they report after resuming.
    if (!this.#controller.isThere(node)) {
      this.#latest.delete(node);
      return;
    }
    const life = this.#controller.life(node);
    const latest = this.#latest.get(node);
    if (latest?.life === life && latest.reported.hasStatus === false && latest.status.role !== 'idle') return;
    const sentNs = this.#recorder.timeNs();
    const parser = this.#parsers.get(node) ?? new StatusParser(this.#guarantees.reportsExactStatus);
    this.#parsers.set(node, parser);
    const reading = await storeClient(this.#cluster.endpoint(node, 'observer')).status(parser, pollTimeoutMs);
    if (reading === undefined) return;
    if ('status' in reading) this.#recordStatus(node, life, sentNs, reading.status);
    else this.#recorder.observe({ node, f: 'bad-status', value: { life, ...reading } });
  }

  #recordStatus(node: NodeId, life: number, sentNs: number, reported: PartialStatus): void {
    const latest = this.#latest.get(node);
    this.#features.set(node, reported.features);
    if (reported.snapshotsInstalled !== undefined) this.#countInstalls(node, reported.snapshotsInstalled);
    const status = isComplete(reported) ? reported : withDefaults(reported);
    this.hasSeen.status ||= reported.hasStatus !== false;
    this.hasSeen.role ||= reported.role !== undefined;
    this.hasSeen.leader ||= status.role === 'leader';
    this.hasSeen.leaderTerm ||= status.role === 'leader' && isComplete(reported);
    if (isComplete(reported)) this.#candidacies.see(node, reported, sentNs);
    if (latest?.status.role !== status.role || latest.status.leader !== status.leader)
      this.#demand?.wantAll();
    const sinceNs = latest?.status.role === status.role ? latest.sinceNs : sentNs;
    if (life === this.#controller.life(node))
      this.#latest.set(node, { sentNs, life, reported, status, sinceNs });
    const value = { life, asked: sentNs, status };
    if (isComplete(reported))
      this.#recorder.record({ process: 'observer', type: 'info', node, f: 'status', value });
    else this.#recorder.observe({ node, f: 'partial-status', value: { ...value, status: reported } });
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

  #countInstalls(node: NodeId, installs: number): void {
    const before = this.#installs.get(node);
    if (installs > (before ?? 0)) {
      this.#installs.delete(node);
      this.#installedNs.set(node, this.#recorder.timeNs());
    }
    // The count is stored even if it has decreased, because a restart resets the node's counter to 0.
    if (installs > 0 || before !== undefined) this.#installs.set(node, installs);
  }
}

function isComplete(status: PartialStatus): status is Status {
  return status.role !== undefined && status.term !== undefined;
}

function withDefaults(status: PartialStatus): Status {
  const { id, leader, role = leader === id ? 'leader' : 'follower', term = 0 } = status;
  return { ...status, role, term };
}
