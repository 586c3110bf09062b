/** The nodes of one program, each with its own clock. It watches their public interface, and ends at the first harm. */
import { forkSeed, seededRandom } from '@raft-lab/workloads';
import { unsupportedDesignIn } from '../../cluster/unsupported-design.ts';
import type { NodeId, Status } from '../../formats/history/history.ts';
import { neverCompacts } from '../../formats/plan/generate/plan-shape.ts';
import { numberedNodes } from '../../formats/plan/plan.ts';
import { clockedTimes, type Scenario } from '../../scenario/scenario.ts';
import { Usage } from '../incarnation/limits.ts';
import { noObservations } from '../incarnation/program-context.ts';
import { nameOf } from '../../explain/marks/source-lines.ts';
import { reliableConditions } from '../world/reliable-conditions.ts';
import { ClockedNetwork } from './clocked-network.ts';
import { ClockedNode, type ClockedWrite } from './clocked-node.ts';
import type { ClockedProgram, ProcessEvents } from './clocked-process.ts';
import { crashHarm, SafetyMonitor, type EarlyEnd } from './harm.ts';
import { NodeClock } from './node-clock.ts';
import { Clerks } from './clerks/clerks.ts';
import { clerksId } from './clerks/clerk-call.ts';

/**
 * The clocks advance in steps of this length, and a round trip takes one step. So several fit between two
 * heartbeats.
 */
export const tickMs = 10;
/** The node contract gives a node this long to start. */
const startMsMax = 10_000;
/** The clocks start up to this far apart, because many solutions seed their random numbers with the time. */
const offsetNsMax = 5e6;

export interface ClockedOptions {
  readonly recordsStacks?: boolean;
  /** Multiplies the limits for progress. Below 1, a lack of progress proves nothing. */
  readonly timeoutFactor?: number;
  /** Ends the run before its next line. Its result then proves nothing. */
  readonly signal?: AbortSignal;
}

export class ClockedCluster {
  readonly seed: number;
  readonly timeoutFactor: number;
  /** See `ClockedProgram.reportsCommands`. */
  readonly seesCommands: boolean;
  readonly canStall: boolean;
  readonly nodes: readonly ClockedNode[];
  /** Set if the nodes are a key-value service. */
  readonly clerks: Clerks | undefined;
  /** The nodes that reach no other node. Clerks still reach them. */
  readonly isolated = new Set<ClockedNode>();
  readonly network = new ClockedNetwork({
    isCut: ({ caller, callee }) => this.isolated.has(caller) || this.isolated.has(callee),
    timesOut: () => true,
  });
  readonly observed = noObservations(0);
  readonly usage = new Usage(() => Math.max(...this.nodes.map(({ clock }) => clock.nowNs())));
  readonly writes: ClockedWrite[] = [];
  /** Whether any node has reported a snapshot. */
  hasCompacted = false;
  features: readonly string[] = [];
  /** The highest term in which a node was seen to lead. */
  ledTerm = 0;
  readonly #monitor = new SafetyMonitor();
  #ending: EarlyEnd | undefined;

  constructor(
    program: ClockedProgram,
    scenario: Scenario,
    { recordsStacks = false, timeoutFactor = 1 }: ClockedOptions,
  ) {
    const { nodes, seed = 1, compactEvery } = scenario;
    this.seed = seed;
    this.seesCommands = program.reportsCommands === true;
    this.canStall = program.hasGoroutines === true;
    this.timeoutFactor = timeoutFactor;
    const ids = numberedNodes(nodes);
    const random = seededRandom(forkSeed(seed, 'clocks'));
    const shared = {
      ...clockedTimes,
      seed,
      recordsStacks,
      nodes: ids,
      voters: ids,
      snapshotEntries: compactEvery ?? neverCompacts,
      conditions: reliableConditions,
      usage: this.usage,
      observed: this.observed,
      isFaulty: false,
      allowsStall: () => false,
    };
    const events: ProcessEvents = {
      send: (from, peer, line) => {
        const to = this.nodes.find(({ id }) => id === peer && id !== from.id);
        const { network } = (from.id === clerksId ? this.clerks : undefined) ?? this;
        if (to !== undefined) network.call(this.node(from.id), to, line);
      },
      exceeded: (limit) => {
        this.end({ limit });
        this[Symbol.dispose]();
      },
    };
    const create = (id: NodeId): ClockedNode => {
      const time = new NodeClock(random.int(0, offsetNsMax));
      const process = program.createProcess(
        id,
        { ...shared, time, holds: (place) => node.stalls.holds(place) },
        events,
      );
      const node: ClockedNode = new ClockedNode(process, time, (status) => this.#seeStatus(id, status));
      return node;
    };
    this.nodes = ids.map(create);
    this.clerks = program.api && new Clerks(create(clerksId), program.api, scenario, this.isolated);
  }

  /** The nodes, and the process of the clerks. */
  get processes(): ClockedNode[] {
    return [this.nodes, this.clerks?.host ?? []].flat();
  }

  get running(): ClockedNode[] {
    return this.nodes.filter(({ process }) => process.isUp);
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
    const { states, crashes } = this.observed;
    for (const state of states.splice(0)) {
      const harm = this.#monitor.seeState(state);
      this.#ending ??= harm && { harm };
    }
    this.#ending ??= this.clerks?.history.judge();
    const [crash] = crashes;
    if (crash !== undefined && this.#ending === undefined) {
      const design = unsupportedDesignIn(this.node(crash.node).process.output.tail);
      this.#ending = design
        ? { unsupported: { reason: design.message, remedy: design.remedy } }
        : { harm: crashHarm(crash) };
    }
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
    const { id, process, clock } = node;
    if (this.ending() !== undefined) return;
    process.start(() => undefined);
    for (const _ of this.ticks(startMsMax)) {
      if (process.state !== 'starting') return;
      // The start may be waiting for a goroutine that is held.
      if (node.resume()) node.stalls.disarm();
      await clock.advance(tickMs);
    }
    const at = process.waitingLine?.();
    const seen = `${id} is still starting after ${startMsMax / 1_000} s${at === undefined ? '' : `, at ${nameOf(at)}`}.`;
    this.end({ harm: { kind: 'no-progress', seen, witness: { node: id } } });
  }

  kill(node: ClockedNode): void {
    node.kill();
    this.network.drop(({ caller }) => caller === node);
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
    for (const { process } of this.processes) process.end();
  }

  #seeStatus(node: NodeId, status: Status): void {
    const { role, term, appliedIndex: index = 0, appliedHash: hash, snapshotIndex = 0 } = status;
    this.features = status.features;
    this.hasCompacted ||=
      this.clerks === undefined ? snapshotIndex > 0 : status.features.includes('snapshot');
    if (index > 0 && hash !== undefined)
      this.observed.states.push({ node, atNs: this.node(node).clock.nowNs(), index, hash, key: '' });
    if (role === 'leader') this.ledTerm = Math.max(this.ledTerm, term);
    const harm = role === 'leader' ? this.#monitor.seeLeader(node, term) : undefined;
    if (harm !== undefined) this.end({ harm });
  }
}
