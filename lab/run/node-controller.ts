import { NodeStartError, type Cluster, type DamageData } from '../cluster/cluster.ts';
import { unsupportedDesignIn } from '../cluster/unsupported-design.ts';
import { unsupportedDesign } from '../formats/history/limits.ts';
import type { NodeId } from '../formats/history/history.ts';
import type { NodeControl } from './nemesis/nemesis.ts';
import { isDoneBefore } from './is-done-before.ts';
import type { Recorder } from './recorder.ts';
import type { DiskFailure } from '../formats/plan/plan.ts';

/**
 * The state of a node's process. `down` means that the lab killed the node or has not started it. `lost`
 * means that the node crashed or failed to start; a run never restarts such a node.
 */
type State = 'down' | 'starting' | 'up' | 'paused' | 'lost';

interface NodeRecord {
  state: State;
  /** The number of times that the lab has started the node in this run. */
  life: number;
  /** Settles when all processes of the node's previous incarnation have exited. */
  ending: Promise<void>;
  /** The cluster's start of the current incarnation, once that has begun. */
  start?: Promise<void> | undefined;
}

/**
 * Starts, kills and pauses the nodes of a run, tracks their states, and records each incarnation in the
 * history.
 */
export class NodeController implements NodeControl {
  readonly nodes: readonly NodeId[];
  /** The nodes whose files the lab has damaged. They need not start, keep running or catch up. */
  readonly damaged = new Set<NodeId>();
  readonly #cluster: Cluster;
  readonly #recorder: Recorder;
  readonly #nodes: ReadonlyMap<NodeId, NodeRecord>;
  /** Called when a node crashes or fails to start. */
  readonly #onLost: (node: NodeId) => void;
  readonly #signal: AbortSignal;

  /** @param signal aborts when the run is stopping; `start` then no longer waits for the node */
  constructor(
    cluster: Cluster,
    recorder: Recorder,
    nodes: readonly NodeId[],
    onLost: (node: NodeId) => void,
    signal: AbortSignal,
  ) {
    this.nodes = nodes;
    this.#signal = signal;
    this.#cluster = cluster;
    this.#recorder = recorder;
    this.#onLost = onLost;
    this.#nodes = new Map(nodes.map((node) => [node, { state: 'down', life: 0, ending: Promise.resolve() }]));
    cluster.onExit(({ node, code, signal, limit, output }) => {
      if (this.damaged.has(node)) {
        this.#staysDown(node, output);
        return;
      }
      this.#of(node).state = 'lost';
      if (this.#recordIfUnsupported(node, output)) return;
      const value = { code, signal, ...(limit === undefined ? {} : { limit }), output };
      recorder.observe({ f: 'exit', node, value });
      onLost(node);
    });
    cluster.onExcusedExit?.(({ node, code, signal, output }, excuse) =>
      recorder.observe({ f: 'excused-exit', node, value: { code, signal, excuse, output } }),
    );
    cluster.onEmptied?.((node) => recorder.observe({ f: 'emptied', node, value: {} }));
  }

  /** The nodes that the lab has started in this run, including those that are down now. */
  get started(): readonly NodeId[] {
    return this.nodes.filter((node) => this.#of(node).life > 0);
  }

  /** The nodes that are running and not paused. */
  get running(): readonly NodeId[] {
    return this.nodes.filter((node) => this.#of(node).state === 'up');
  }

  state(node: NodeId): State {
    return this.#of(node).state;
  }

  /** Returns whether the node is up or paused, so that it may respond now or later. */
  isThere(node: NodeId): boolean {
    const { state } = this.#of(node);
    return state === 'up' || state === 'paused';
  }

  /** A store's node may run for long before it is ready, and a kill does not wait for that. A simulated start is short. */
  isKillableInStart(node: NodeId): boolean {
    return this.state(node) === 'starting' && this.#cluster.kind !== 'sim';
  }

  life(node: NodeId): number {
    return this.#of(node).life;
  }

  async start(node: NodeId, lacksMajority?: () => boolean): Promise<void> {
    const entry = this.#of(node);
    if (entry.state !== 'down') return;
    entry.state = 'starting';
    entry.life += 1;
    const { life } = entry;
    const isEnded = (): boolean => entry.life !== life || entry.state === 'down';
    entry.start = undefined;
    try {
      // Wait until the old process has exited. If two plan steps kill the same node, the shorter step can
      // request a restart before the kill has finished.
      await entry.ending;
      if (isEnded()) return;
      entry.start = this.#cluster.start(node, lacksMajority);
      const isDone = await isDoneBefore(this.#signal, entry.start);
      if (isEnded()) return;
      if (!isDone) {
        // The run is stopping. The half-started node will be killed when the cluster is torn down.
        entry.state = 'down';
        return;
      }
    } catch (error) {
      // A start that the lab has ended is no failure, unless the node had already exited by itself.
      if (isEnded() && error instanceof NodeStartError && error.exit === undefined) return;
      entry.state = 'lost';
      if (!(error instanceof NodeStartError)) throw error;
      const { reason, message, output } = error;
      if (this.damaged.has(node)) {
        this.#staysDown(node, output);
        return;
      }
      if (this.#recordIfUnsupported(node, output)) return;
      this.#recorder.observe({ f: 'start-failed', node, value: { reason, message, output } });
      this.#onLost(node);
      return;
    }
    // The simulator reports a failed start as an exit, and a store may crash while the lab tries out its API.
    if (this.state(node) === 'lost') return;
    entry.state = 'up';
    this.#recorder.observe({ f: 'life', node, value: { life, state: 'up' } });
  }

  /** Lets `start` try again with a node that has crashed. */
  allowRestart(node: NodeId): void {
    if (this.state(node) === 'lost') this.#of(node).state = 'down';
  }

  kill(node: NodeId): Promise<void> {
    return this.#end(node, () => this.#cluster.kill(node));
  }

  stop(node: NodeId): Promise<void> {
    return this.#end(node, () => this.#cluster.stop(node));
  }

  cutPower(node: NodeId): Promise<void> {
    return this.#end(node, () => this.#cluster.cutPower(node));
  }

  async keepRemoved(node: NodeId, isKept: boolean): Promise<void> {
    await this.#cluster.keepRemoved?.(node, isKept);
  }

  async stallDisk(node: NodeId): Promise<void> {
    if (this.isThere(node)) await this.#cluster.stallDisk(node);
  }

  async resumeDisk(node: NodeId): Promise<void> {
    await this.#cluster.resumeDisk(node);
  }

  async failDisk(node: NodeId, how: DiskFailure): Promise<void> {
    if (this.isThere(node)) await this.#cluster.failDisk(node, how);
  }

  /** Damages a node that is down, or returns the reason why it could not. A restart waits for the damage. */
  async damage(node: NodeId, damage: DamageData): Promise<string | undefined> {
    const entry = this.#of(node);
    let reason: string | undefined;
    entry.ending = entry.ending.then(async () => {
      const value = (await this.#cluster.damage?.(node, damage)) ?? 'this cluster has no access to its files';
      if (typeof value === 'string') {
        reason = `${node} was not damaged, because ${value}`;
        return;
      }
      this.damaged.add(node);
      this.#recorder.observe({ f: 'damaged', node, value });
      this.#recorder.observe({ f: 'emptied', node, value: {} });
    });
    await entry.ending;
    return reason;
  }

  #staysDown(node: NodeId, output: string): void {
    const entry = this.#of(node);
    this.#recorder.observe({ f: 'stays-down', node, value: { output } });
    if (this.isThere(node))
      this.#recorder.observe({ f: 'life', node, value: { life: entry.life, state: 'down' } });
    entry.state = 'lost';
  }

  async #end(node: NodeId, end: () => Promise<void>): Promise<void> {
    const entry = this.#of(node);
    const isStarting = this.isKillableInStart(node);
    if (this.isThere(node) || isStarting) {
      entry.state = 'down';
      this.#recorder.observe({ f: 'life', node, value: { life: entry.life, state: 'down' } });
      if (!isStarting) entry.ending = end();
      else if (entry.start !== undefined) entry.ending = endDuring(entry.start, end);
    }
    await entry.ending;
  }

  async pause(node: NodeId): Promise<void> {
    const entry = this.#of(node);
    if (entry.state !== 'up') return;
    entry.state = 'paused';
    await this.#cluster.pause(node);
  }

  async resume(node: NodeId): Promise<void> {
    const entry = this.#of(node);
    if (entry.state !== 'paused') return;
    await this.#cluster.resume(node);
    entry.state = 'up';
  }

  /** Resumes those of the nodes that are paused, and starts those that are down. */
  revive(nodes: readonly NodeId[]): Promise<unknown> {
    return Promise.all(
      nodes.map(async (node) => {
        if (this.state(node) === 'paused') await this.resume(node);
        if (this.state(node) === 'down') await this.start(node);
      }),
    );
  }

  /** Records a limit of the lab instead of a crash, and returns true, if the node's last output names one. */
  #recordIfUnsupported(node: NodeId, output: string): boolean {
    const design = unsupportedDesignIn(output);
    if (design === undefined) return false;
    const value = { kind: unsupportedDesign, message: `${node}: ${design.message}.`, remedy: design.remedy };
    this.#recorder.observe({ f: 'limit', node, value });
    return true;
  }

  #of(node: NodeId): NodeRecord {
    const entry = this.#nodes.get(node);
    if (entry === undefined) throw new RangeError(`${node} is not a node of this run`);
    return entry;
  }
}

/** Ends a node that is starting. A start that had no process yet may still succeed, and is then ended again. */
async function endDuring(start: Promise<void>, end: () => Promise<void>): Promise<void> {
  await end();
  const [{ status }] = await Promise.allSettled([start]);
  if (status === 'fulfilled') await end();
}
