/**
 * Advances a simulated cluster in which each node has its own clock, and decides the delivery of its messages. It watches
 * the nodes' public interface, and ends at the first harm.
 */
import { forkSeed, seededRandom } from '@raft-lab/workloads';
import { unsupportedDesignIn } from '../../cluster/unsupported-design.ts';
import type { NodeId, Status } from '../../formats/history/history.ts';
import { neverCompacts } from '../../formats/plan/generate/plan-shape.ts';
import { numberedNodes } from '../../formats/plan/plan.ts';
import { clockedTimes, type Scenario } from '../../scenario/scenario.ts';
import { startMsMax } from '../cluster/limits.ts';
import type { PeerMessage } from '../cluster/peer-message.ts';
import { SimCluster } from '../cluster/sim-cluster.ts';
import type { CreateProgram } from '../cluster/sim-program.ts';
import { nameOf } from '../../explain/marks/source-lines.ts';
import { reliableConditions } from '../world/reliable-conditions.ts';
import { PendingMessages } from './pending-messages.ts';
import { ClockedNode, type ClockedWrite } from './clocked-node.ts';
import { crashHarm, SafetyMonitor, type EarlyEnd } from './harm.ts';
import { NodeClock } from './node-clock.ts';
import { Clerks } from './clerks/clerks.ts';
import { clerksId } from './clerks/clerk-call.ts';

/**
 * The clocks advance in steps of this length, and a round trip takes one step. So several fit between two
 * heartbeats.
 */
export const tickMs = 10;
/** The clocks start up to this far apart, because many solutions seed their random numbers with the time. */
const offsetNsMax = 5e6;

export interface ClockedOptions {
  readonly recordsStacks?: boolean;
  /** Multiplies the limits for progress. Below 1, a lack of progress proves nothing. */
  readonly timeoutFactor?: number;
  /** Ends the run before its next line. Its result then proves nothing. */
  readonly signal?: AbortSignal;
}

export class ClockedExecutor {
  readonly seed: number;
  readonly timeoutFactor: number;
  readonly cluster: SimCluster;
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
  readonly #monitor = new SafetyMonitor();
  #ending: EarlyEnd | undefined;

  constructor(
    createProgram: CreateProgram,
    scenario: Scenario,
    { recordsStacks, timeoutFactor = 1 }: ClockedOptions,
  ) {
    const { nodes, seed = 1, compactEvery } = scenario;
    this.seed = seed;
    this.timeoutFactor = timeoutFactor;
    const ids = numberedNodes(nodes);
    const random = seededRandom(forkSeed(seed, 'clocks'));
    const clocks = new Map<NodeId, NodeClock>();
    const clockOf = (id: NodeId): NodeClock => {
      const clock = clocks.get(id) ?? new NodeClock(random.int(0, offsetNsMax));
      clocks.set(id, clock);
      return clock;
    };
    this.cluster = new SimCluster(createProgram, {
      ...clockedTimes,
      seed,
      recordsStacks,
      nodes: ids,
      voters: ids,
      snapshotEntries: compactEvery ?? neverCompacts,
      conditions: reliableConditions,
      clocks: { clockOf, nowNs: () => Math.max(...this.nodes.map(({ clock }) => clock.nowNs())) },
    });
    const clocked = (id: NodeId): ClockedNode =>
      new ClockedNode(this.cluster.node(id), clockOf(id), (status) => this.#seeStatus(id, status));
    const { api } = this.cluster.program;
    this.nodes = ids.map(clocked);
    this.clerks = api && new Clerks(clocked(clerksId), api, scenario, this.isolated);
    this.cluster.network.interceptor = {
      take: (message) => this.#take(message),
      abandon: ({ from, call }) => call && this.#messagesOf(from).endHandler(call),
    };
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
    const { observed, limit } = this.cluster;
    const { states, crashes } = observed;
    for (const state of states.splice(0)) {
      const harm = this.#monitor.seeState(state);
      this.#ending ??= harm && { harm };
    }
    this.#ending ??= this.clerks?.history.judge();
    const [crash] = crashes;
    if (crash !== undefined && this.#ending === undefined) {
      const design = unsupportedDesignIn(this.node(crash.node).simulated.machine.output.tail);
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
    for (let ms = 0; ms < limitMs && this.ending() === undefined; ms += tickMs) yield ms;
  }

  node(id: NodeId): ClockedNode {
    const node = this.processes.find((each) => each.id === id);
    if (node === undefined) throw new RangeError(`there is no node ${id}`);
    return node;
  }

  async start(node: ClockedNode): Promise<void> {
    const { id, simulated, clock } = node;
    if (this.ending() !== undefined) return;
    simulated.start();
    for (const _ of this.ticks(startMsMax)) {
      if (simulated.state !== 'starting') return;
      // The start may be waiting for a goroutine that is held.
      if (node.resume()) node.stalls.disarm();
      await clock.advance(tickMs);
    }
    const at = simulated.withGoroutines((goroutines) => goroutines.waitingLine());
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

  [Symbol.dispose](): void {
    for (const { simulated } of this.processes) simulated.end();
  }

  #take(message: PeerMessage): void {
    const { from, to, call, payload, isResponse } = message;
    if (isResponse && call !== undefined) {
      this.#messagesOf(to).endHandler(call, message);
      return;
    }
    const clerk = from === clerksId ? Number(payload.line?.fields.clerk ?? 0) : 0;
    this.#messagesOf(from).addRequest({ caller: this.node(from), callee: this.node(to), clerk, message });
  }

  /** Returns where the messages of a caller's calls wait. */
  #messagesOf(caller: NodeId): PendingMessages {
    return ((caller === clerksId ? this.clerks : undefined) ?? this).messages;
  }

  #seeStatus(node: NodeId, status: Status): void {
    const { role, term, appliedIndex: index = 0, appliedHash: hash, snapshotIndex = 0 } = status;
    this.features = status.features;
    this.hasCompacted ||=
      this.clerks === undefined ? snapshotIndex > 0 : status.features.includes('snapshot');
    if (index > 0 && hash !== undefined)
      this.cluster.observed.states.push({ node, atNs: this.node(node).clock.nowNs(), index, hash, key: '' });
    if (role === 'leader') this.ledTerm = Math.max(this.ledTerm, term);
    const harm = role === 'leader' ? this.#monitor.seeLeader(node, term) : undefined;
    if (harm !== undefined) this.end({ harm });
  }
}
