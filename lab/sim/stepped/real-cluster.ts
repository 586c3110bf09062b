/** Runs one scenario with separate clocks on a cluster of processes or containers, whose nodes are down and empty. */
import { setImmediate as nextTurn, setTimeout as sleep } from 'node:timers/promises';
import { type Cluster, type NodeExit, NodeStartError } from '../../cluster/cluster.ts';
import type { Stepper } from '../../disks/stepper.ts';
import { guaranteesOf } from '../../formats/history/guarantees.ts';
import type { NodeId } from '../../formats/history/history.ts';
import type { Crash, ExceededLimit } from '../../formats/recording/program-run.ts';
import type { ClockedCluster, KnownElections, MessageListener } from '../clocked/clocked-cluster.ts';
import { tickMs } from '../clocked/executor.ts';
import type { Loss } from './held-connection.ts';
import { RealNode, type Surroundings } from './real-node.ts';
import { StreamNetwork } from './stream-network.ts';

/** For how long nodes may work without a pause, in real time. It must exceed the start of five JVMs on a busy machine. */
const busyMsMax = 30_000;
/** Two nodes that answer each other's every message would never be quiet while nothing holds their messages. */
const hopsMax = 100;
/** A start that needs time gets this much on its own clock. After that, it may be waiting for its peers, which then run too. */
const startsAloneMs = 1_000;
/** The real time between two steps of such a start. Once the nodes serve, the supervisor is about to notice. */
const startPauseMs = { waiting: 2, serving: 250 };
/** A node's exit is reported after its last output, which may take the supervisor this long. */
const exitMsMax = 10_000;
/** Converts real time into the simulator's unit of work, so that the runs of one shrinking take about 15 s together. */
const workPerMs = 20_000;

/** The lab sees nothing of a real node's code. */
export const noTrace = { events: [], steps: [], applied: [], crashes: [], deadlocks: [] };

export interface RealOptions {
  readonly loss: Loss;
  readonly elections: KnownElections;
  /** False if the nodes do not promise to survive a power cut. They are then only killed. */
  readonly survivesPowerCuts: boolean;
}

export class RealCluster implements ClockedCluster, Surroundings {
  readonly api = undefined;
  readonly reportsCommands = false;
  readonly hidesState = true;
  readonly token: string;
  readonly elections: KnownElections;
  readonly trace = noTrace;
  readonly network: StreamNetwork;
  crash: Crash | undefined;
  limit: ExceededLimit | undefined;
  readonly #cluster: Cluster;
  readonly #options: RealOptions;
  readonly #nodes: ReadonlyMap<NodeId, RealNode>;
  readonly #beganMs = performance.now();
  readonly #queue: (() => Promise<unknown>)[] = [];
  #exited = Promise.withResolvers<undefined>();
  #onAbort: (() => void) | undefined;
  #hasStarted = false;

  constructor(cluster: Cluster, steppers: ReadonlyMap<NodeId, Stepper>, options: RealOptions) {
    this.#cluster = cluster;
    this.#options = options;
    this.token = cluster.token;
    this.elections = options.elections;
    this.network = new StreamNetwork(steppers, options.loss);
    this.#nodes = new Map(
      [...steppers].map(([id, stepper]) => [
        id,
        new RealNode(id, stepper, cluster.endpoint(id, 'observer'), this),
      ]),
    );
  }

  get work(): number {
    return (performance.now() - this.#beganMs) * workPerMs;
  }

  node(id: NodeId): RealNode {
    const node = this.#nodes.get(id);
    if (node === undefined) throw new RangeError(`there is no node ${id}`);
    return node;
  }

  intercept(listener: MessageListener): void {
    this.network.listener = listener;
  }

  callFrom(id: NodeId): Disposable {
    this.network.caller = id;
    return { [Symbol.dispose]: () => (this.network.caller = undefined) };
  }

  isRedialling(from: NodeId, to: NodeId): boolean {
    return this.network.isRedialling(from, to);
  }

  takeApplied(): [] {
    return [];
  }

  /** Takes note of an exit that the lab has not caused. */
  seeExit({ node, code, signal, limit, output }: NodeExit): void {
    const lines = output.trim().split('\n');
    const printed = lines.find((line) =>
      /^(?:panic|fatal error):|\w*(?:Error|Exception)\b|panicked/.test(line),
    );
    const message = limit ?? printed ?? `it exits with ${signal ?? `exit code ${code}`}`;
    this.node(node).state = 'down';
    this.crash ??= { node, atNs: this.node(node).nowNs(), message: message.slice(0, 200), stack: undefined };
    this.#exited.resolve(undefined);
  }

  /** Ends the run at once, without a verdict. */
  abort(): void {
    this.limit ??= { node: '', atNs: 0, kind: 'slow', message: 'the time was up', at: undefined };
    this.#onAbort?.();
  }

  enqueue(work: () => Promise<unknown>): void {
    this.#queue.push(work);
  }

  async drain(): Promise<void> {
    for (let work; (work = this.#queue.shift()) !== undefined;) await work();
    await this.#settle();
  }

  kill({ id }: RealNode): Promise<void> {
    return this.#cluster.kill(id);
  }

  async cutPower({ id }: RealNode): Promise<void> {
    if (this.#options.survivesPowerCuts) await this.#cluster.cutPower(id);
  }

  /** A thread that waits for a loop device would count as busy, so only a recorded disk can stall. */
  stallDisk({ id, stepper }: RealNode, isStalled: boolean): boolean {
    if (this.#cluster.recording?.(id) === undefined) return false;
    this.enqueue(async () => {
      await (isStalled ? this.#cluster.stallDisk(id) : this.#cluster.resumeDisk(id));
      stepper.wake();
    });
    return true;
  }

  /** The first start is that of all nodes, because that is quicker, and because a store may need them all to be ready. */
  async start(first: RealNode): Promise<void> {
    const nodes = this.#hasStarted ? [first] : [...this.#nodes.values()];
    this.#hasStarted = true;
    const { listener } = this.network;
    await this.#settle();
    // A node that starts may greet its peers. To lose that would only delay its first messages.
    this.network.listener = undefined;
    const starts = Promise.allSettled(nodes.map((node) => this.#launch(node)));
    await this.#runUntilReady(nodes, starts);
    for (const result of await starts) if (result.status === 'rejected') throw result.reason;
    await this.#settle();
    this.network.listener = listener;
  }

  async #launch(node: RealNode): Promise<void> {
    node.state = 'starting';
    node.print(`--- ${node.id} starts ---`);
    try {
      await this.#cluster.start(node.id);
      node.state = 'up';
    } catch (error) {
      node.state = 'down';
      if (!(error instanceof NodeStartError)) throw error;
      if (error.exit === undefined) this.#giveUp(node, error.message, 'protocol');
      else this.seeExit(error.exit);
    }
  }

  async #runUntilReady(nodes: readonly RealNode[], starts: Promise<unknown>): Promise<void> {
    const ended = starts.then(() => true);
    const asked = new Map<RealNode, 'waiting' | 'serving'>();
    // A store's nodes may start one after another.
    if (guaranteesOf(this.#cluster).startsAlone)
      await Promise.race([ended, Promise.all(nodes.map(({ stepper }) => stepper.attached))]);
    for (let ms = 0; this.limit === undefined; ms += tickMs) {
      await this.#settle();
      for (const node of nodes.filter((each) => each.stepper.isAttached && !asked.has(each))) {
        asked.set(node, 'waiting');
        await node.send({ method: 'GET', path: '/status' }, (response) =>
          response?.status === 200 ? asked.set(node, 'serving') : asked.delete(node),
        );
      }
      await this.#settle();
      const pauseMs =
        startPauseMs[nodes.every((node) => asked.get(node) === 'serving') ? 'serving' : 'waiting'];
      if (await Promise.race([ended, sleep(pauseMs, false, { ref: false })])) return;
      const alone = nodes.filter(({ state }) => state === 'starting');
      for (const { stepper } of ms < startsAloneMs ? alone : this.#nodes.values()) void stepper.run(tickMs);
    }
    await Promise.all(nodes.map((node) => this.kill(node)));
  }

  async #settle(): Promise<void> {
    for (let hops = 0; hops < hopsMax && this.limit === undefined; hops++) {
      const nodes = [...this.#nodes.values()];
      const busy = nodes.filter(({ stepper }) => !stepper.isQuiet);
      if (busy.length > 0) {
        await this.#awaitQuiet(busy);
        continue;
      }
      this.network.publish();
      if (nodes.some(({ state, stepper }) => state === 'up' && !stepper.isAttached))
        await this.#awaitExit(nodes);
      if (nodes.every(({ stepper }) => stepper.isQuiet)) return;
    }
  }

  async #awaitQuiet(busy: readonly RealNode[]): Promise<void> {
    const timeout = Promise.withResolvers<true>();
    const timer = setTimeout(timeout.resolve, busyMsMax, true);
    this.#onAbort = () => timeout.resolve(true);
    const isLate = await Promise.race([
      timeout.promise,
      Promise.all(busy.map(({ stepper }) => stepper.run(0))),
    ]);
    clearTimeout(timer);
    const stuck = isLate === true ? busy.find(({ stepper }) => !stepper.isQuiet) : undefined;
    if (stuck !== undefined)
      this.#giveUp(
        stuck,
        `${stuck.id} kept a CPU busy for ${busyMsMax / 1_000} s while its clock was stopped`,
      );
    // The HTTP client reads a response, and an adapter may send its next request.
    await nextTurn();
    await nextTurn();
  }

  /** The recorder has ended, and the supervisor is about to say why. */
  async #awaitExit(nodes: readonly RealNode[]): Promise<void> {
    const failure = this.#cluster.failure ?? this.#exited.promise;
    const error = await Promise.race([
      this.#exited.promise,
      failure,
      sleep(exitMsMax, undefined, { ref: false }),
    ]);
    this.#exited = Promise.withResolvers();
    if (error !== undefined) throw error;
    const lost = nodes.find(({ state, stepper }) => state === 'up' && !stepper.isAttached);
    if (lost !== undefined && this.crash === undefined)
      this.#giveUp(lost, `the lab lost control of ${lost.id}`);
  }

  /** Ends the run without a verdict. */
  #giveUp(node: RealNode, message: string, kind: ExceededLimit['kind'] = 'stuck'): void {
    this.limit ??= { node: node.id, atNs: node.nowNs(), kind, message, at: undefined };
  }
}
