/** The nodes of one program, each with its own clock. It watches their public interface, and ends at the first harm. */
import { forkSeed, seededRandom } from '@raft-lab/workloads';
import { unsupportedDesignIn } from '../../cluster/unsupported-design.ts';
import type { NodeId, Status } from '../../formats/history/history.ts';
import { neverCompacts } from '../../formats/plan/generate/plan-shape.ts';
import { numberedNodes } from '../../formats/plan/plan.ts';
import { clockedTimes, type Scenario } from '../../scenario/scenario.ts';
import type { Skip } from '../../support/check-outcome.ts';
import { Usage } from '../incarnation/limits.ts';
import { noObservations } from '../incarnation/program-context.ts';
import type { ExceededLimit } from '../incarnation/program-run.ts';
import { nameOf } from '../incarnation/source-lines.ts';
import { reliableConditions } from '../world/reliable-conditions.ts';
import { ClockedNetwork } from './clocked-network.ts';
import { ClockedNode, type Write } from './clocked-node.ts';
import type { ClockedProgram, ProcessEvents } from './clocked-process.ts';
import { crashHarm, SafetyMonitor, type Harm } from './harm.ts';
import { NodeClock } from './node-clock.ts';

/** The clocks advance in steps of this length, and a round trip takes one step. */
export const tickMs = 10;
const startMsMax = 10_000;
/** The clocks start up to this far apart, because many solutions seed their random numbers with the time. */
const offsetNsMax = 5e6;

/** Why a run ended early. At most one field is set. */
export interface Ending {
  readonly harm?: Harm;
  readonly limit?: ExceededLimit;
  /** The lab's own service cannot run this design. */
  readonly unsupported?: Skip;
}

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
  readonly nodes: readonly ClockedNode[];
  readonly network = new ClockedNetwork();
  readonly observed = noObservations(0);
  readonly usage = new Usage(() => Math.max(...this.nodes.map(({ clock }) => clock.nowNs())));
  readonly writes: Write[] = [];
  /** Whether any node has reported a snapshot. */
  hasCompacted = false;
  features: readonly string[] = [];
  readonly #monitor = new SafetyMonitor();
  #ending: Ending | undefined;

  constructor(
    program: ClockedProgram,
    { nodes, seed = 1, compactEvery }: Scenario,
    { recordsStacks = false, timeoutFactor = 1 }: ClockedOptions,
  ) {
    this.seed = seed;
    this.seesCommands = program.reportsCommands === true;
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
        if (to !== undefined) this.network.call(this.node(from.id), to, line);
      },
      exceeded: (limit) => {
        this.end({ limit });
        this[Symbol.dispose]();
      },
    };
    this.nodes = ids.map((id) => {
      const time = new NodeClock(random.int(0, offsetNsMax));
      const process = program.createProcess(id, { ...shared, time }, events);
      return new ClockedNode(process, time, (status) => this.#seeStatus(id, status));
    });
  }

  get running(): ClockedNode[] {
    return this.nodes.filter(({ process }) => process.isUp);
  }

  /** Of the nodes that led when they were last polled, the one with the highest term. */
  get leader(): ClockedNode | undefined {
    return this.running.filter(({ leads }) => leads).toSorted((a, b) => b.term - a.term)[0];
  }

  /** Returns why the run must end, after all that the nodes have done so far. */
  ending(): Ending | undefined {
    const { states, crashes } = this.observed;
    for (const state of states.splice(0)) {
      const harm = this.#monitor.seeState(state);
      this.#ending ??= harm && { harm };
    }
    const [crash] = crashes;
    if (crash !== undefined && this.#ending === undefined) {
      const design = unsupportedDesignIn(this.node(crash.node).process.output.tail);
      this.#ending = design
        ? { unsupported: { reason: design.message, remedy: design.remedy } }
        : { harm: crashHarm(crash) };
    }
    return this.#ending;
  }

  end(ending: Ending): void {
    this.#ending = this.ending() ?? ending;
  }

  /** Yields the time that has passed before each tick, until the limit or the end of the run. */
  *ticks(limitMs: number): Generator<number> {
    for (let ms = 0; ms < limitMs && this.ending() === undefined; ms += tickMs) yield ms;
  }

  node(id: NodeId): ClockedNode {
    const node = this.nodes.find((each) => each.id === id);
    if (node === undefined) throw new RangeError(`there is no node ${id}`);
    return node;
  }

  async start({ id, process, clock }: ClockedNode): Promise<void> {
    if (this.ending() !== undefined) return;
    process.start(() => undefined);
    for (const _ of this.ticks(startMsMax)) {
      if (process.state !== 'starting') return;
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

  writesOf(key: string): Write[] {
    return this.writes.filter((write) => write.key === key);
  }

  /** By default, a write has a new key and a new value. */
  async write(node: ClockedNode, chosen: Partial<Pick<Write, 'key' | 'value'>> = {}): Promise<Write> {
    const unique = `k${this.writes.length + 1}`;
    const { key = unique, value = unique } = chosen;
    const replaces = this.writesOf(key).filter(({ outcome }) => outcome === 'acknowledged');
    const write = await node.write({ key, value, replaces });
    this.writes.push(write);
    return write;
  }

  [Symbol.dispose](): void {
    for (const { process } of this.nodes) process.end();
  }

  #seeStatus(node: NodeId, status: Status): void {
    const { role, term, appliedIndex: index = 0, appliedHash: hash, snapshotIndex = 0 } = status;
    this.features = status.features;
    this.hasCompacted ||= snapshotIndex > 0;
    if (index > 0 && hash !== undefined)
      this.observed.states.push({ node, atNs: this.node(node).clock.nowNs(), index, hash, key: '' });
    const harm = role === 'leader' ? this.#monitor.seeLeader(node, term) : undefined;
    if (harm !== undefined) this.end({ harm });
  }
}
