/**
 * Advances a cluster in which each node has its own clock, and decides the delivery of its messages. It watches the
 * nodes' public interface, and ends at the first harm.
 */
import { unsupportedDesignIn } from '../../cluster/unsupported-design.ts';
import { nameOf } from '../../explain/marks/source-lines.ts';
import type { NodeId, Status } from '../../formats/history/history.ts';
import { numberedNodes } from '../../formats/plan/plan.ts';
import type { AppliedState } from '../../formats/recording/program-run.ts';
import type { Scenario } from '../../scenario/scenario.ts';
import { startMsMax } from '../world/timeouts.ts';
import { clerksId } from './clerks/clerk-call.ts';
import { Clerks } from './clerks/clerks.ts';
import { ClockLags } from './clock-lags.ts';
import type { ClockedCluster, OpaqueCall, OpaqueMessage } from './clocked-cluster.ts';
import { ClockedNode, type ClockedWrite } from './clocked-node.ts';
import { crashHarm, SafetyMonitor, type EarlyEnd } from './harm.ts';
import { PendingMessages } from './pending-messages.ts';

/**
 * The clocks advance in steps of this length, and a round trip takes one step. So several fit between two
 * heartbeats.
 */
export const tickMs = 10;

export class ClockedExecutor {
  readonly seed: number;
  readonly timeoutFactor: number;
  readonly cluster: ClockedCluster;
  readonly nodes: readonly ClockedNode[];
  /** Set if the nodes are a key-value service. */
  readonly clerks: Clerks | undefined;
  /** The nodes that reach no other node. Clerks still reach them. */
  readonly isolated = new Set<ClockedNode>();
  readonly messages = new PendingMessages({
    isCut: ({ caller, callee }) => this.isolated.has(caller) || this.isolated.has(callee),
    timesOut: () => true,
  });
  readonly writes: ClockedWrite[] = [];
  /** Whether any node has reported a snapshot. */
  hasCompacted = false;
  features: readonly string[] = [];
  /** The highest term in which a node was seen to lead. */
  ledTerm = 0;
  /** The highest term in which any node was seen. */
  highestTerm = 0;
  /** Kept only if a line reads. */
  readonly lags: ClockLags<ClockedNode> | undefined;
  readonly #monitor = new SafetyMonitor();
  /** The states that the monitor has yet to see, in the order in which the nodes reported them. */
  readonly #applied: AppliedState[] = [];
  #ending: EarlyEnd | undefined;

  /** @param timeoutFactor see `ClockedOptions` */
  constructor(cluster: ClockedCluster, scenario: Scenario, timeoutFactor = 1) {
    this.seed = scenario.seed ?? 1;
    this.timeoutFactor = timeoutFactor;
    this.cluster = cluster;
    const clocked = (id: NodeId): ClockedNode =>
      new ClockedNode(cluster.node(id), cluster.token, (status) => this.#seeStatus(id, status));
    this.nodes = numberedNodes(scenario.nodes).map(clocked);
    this.clerks = cluster.api && new Clerks(clocked(clerksId), cluster.api, scenario, this.isolated);
    const hasReads = scenario.actions.some((action) => 'f' in action && action.f === 'read');
    this.lags = hasReads ? new ClockLags(this.nodes) : undefined;
    cluster.intercept({
      sent: (message) => this.#take(message),
      abandoned: (call) => this.#endHandler(call),
    });
  }

  /** The nodes, and the process of the clerks. */
  get processes(): ClockedNode[] {
    return [this.nodes, this.clerks?.host ?? []].flat();
  }

  get running(): ClockedNode[] {
    return this.nodes.filter(({ isUp }) => isUp);
  }

  get connected(): ClockedNode[] {
    return this.running.filter((node) => !this.isolated.has(node));
  }

  get hasMajority(): boolean {
    return 2 * this.connected.length > this.nodes.length;
  }

  /** Of the connected nodes that led when they were last polled, the one with the highest term. */
  get leader(): ClockedNode | undefined {
    return this.connected.filter(({ leads }) => leads).toSorted((a, b) => b.term - a.term)[0];
  }

  /** Returns why the run must end, after all that the nodes have done so far. */
  ending(): EarlyEnd | undefined {
    const { crash, limit } = this.cluster;
    for (const state of this.#applied.splice(0).concat(this.cluster.takeApplied())) {
      const harm = this.#monitor.seeState(state);
      this.#ending ??= harm && { harm };
    }
    this.#ending ??= this.clerks?.history.judge();
    if (crash !== undefined && this.#ending === undefined) {
      const design = unsupportedDesignIn(this.node(crash.node).process.output.tail);
      this.#ending = design
        ? { unsupported: { reason: design.message, remedy: design.remedy } }
        : { harm: crashHarm(crash) };
    }
    this.#ending ??= limit && { limit };
    return this.#ending;
  }

  end(ending: EarlyEnd): void {
    this.#ending = this.ending() ?? ending;
  }

  /** Yields the time that has passed before each tick, until the limit or the end of the run. */
  *ticks(limitMs: number): Generator<number> {
    for (let ms = 0; ms < limitMs && this.ending() === undefined; ms += tickMs) {
      this.lags?.sample();
      yield ms;
    }
  }

  node(id: NodeId): ClockedNode {
    const node = this.processes.find((each) => each.id === id);
    if (node === undefined) throw new RangeError(`there is no node ${id}`);
    return node;
  }

  async start(node: ClockedNode): Promise<void> {
    const { id, process, clock } = node;
    if (this.ending() !== undefined) return;
    process.start();
    for (const _ of this.ticks(startMsMax)) {
      node.startedNs = clock.nowNs();
      if (process.state !== 'starting') return;
      // The start may be waiting for a goroutine that is held.
      if (node.resume()) node.stalls.disarm();
      await clock.advance(tickMs);
    }
    const at = process.goroutines?.waitingLine();
    const seen = `${id} is still starting after ${startMsMax / 1_000} s${at === undefined ? '' : `, at ${nameOf(at)}`}.`;
    this.end({ harm: { kind: 'no-progress', seen, witness: { node: id } } });
  }

  kill(node: ClockedNode): void {
    node.kill();
    this.messages.drop(({ caller }) => caller === node);
  }

  writesOf(key: string): ClockedWrite[] {
    return this.writes.filter((write) => write.key === key);
  }

  /** By default, a write has a new key and a new value. */
  async write(
    node: ClockedNode,
    chosen: Partial<Pick<ClockedWrite, 'key' | 'value'>> = {},
  ): Promise<ClockedWrite> {
    const unique = `k${this.writes.length + 1}`;
    const { key = unique, value = unique } = chosen;
    const replaces = this.writesOf(key).filter(({ outcome }) => outcome === 'acknowledged');
    const write = await node.write({ key, value, replaces });
    this.writes.push(write);
    return write;
  }

  #take(message: OpaqueMessage): void {
    const { from, to, call, isResponse, fromClerk } = message;
    if (isResponse && call !== undefined) {
      this.#endHandler(call, message);
      return;
    }
    const { messages } = (fromClerk && this.clerks) ?? this;
    if (isResponse) {
      messages.addResponse({ caller: this.node(to), callee: this.node(from), clerk: 0, message });
      return;
    }
    messages.addRequest({
      caller: this.node(from),
      callee: this.node(to),
      clerk: fromClerk?.clerk ?? 0,
      message,
    });
  }

  /** The call is either a node's or a clerk's. */
  #endHandler(call: OpaqueCall, response?: OpaqueMessage): void {
    this.messages.endHandler(call, response);
    this.clerks?.messages.endHandler(call, response);
  }

  #seeStatus(node: NodeId, status: Status): void {
    const { role, term, appliedIndex: index = 0, appliedHash: hash, snapshotIndex = 0 } = status;
    this.features = status.features;
    this.highestTerm = Math.max(this.highestTerm, term);
    this.hasCompacted ||=
      this.clerks === undefined ? snapshotIndex > 0 : status.features.includes('snapshot');
    if (index > 0 && hash !== undefined)
      this.#applied.push(...this.cluster.takeApplied(), {
        node,
        atNs: this.node(node).clock.nowNs(),
        index,
        hash,
        key: '',
      });
    if (role === 'leader') this.ledTerm = Math.max(this.ledTerm, term);
    const harm = role === 'leader' ? this.#monitor.seeLeader(node, term) : undefined;
    if (harm !== undefined) this.end({ harm });
  }
}
