/**
 * A cluster on virtual clocks, links and disks, whichever program its nodes run. It runs in one thread, and is fully
 * determined by its seed. By default, one clock advances all nodes. `lab/sim/clocked/` advances each node separately.
 */
import { forkSeed, seededRandom, type Random } from '@raft-lab/workloads';
import type { Endpoint } from '../../adapters/endpoint.ts';
import type { PeerEvents, PeerSimulator } from '../../adapters/peers/peer-simulator.ts';
import { NodeStartError, type AccessPath, type Cluster, type NodeExit } from '../../cluster/cluster.ts';
import type { NodeId } from '../../formats/history/history.ts';
import type { DiskFailure } from '../../formats/plan/plan.ts';
import type { ExceededLimit } from '../../formats/recording/program-run.ts';
import { LabError } from '../../support/lab-error.ts';
import { randomFraction, realConditions, type SimulatedConditions } from '../world/conditions.ts';
import { zeroCounts, type Counts } from '../world/counters.ts';
import { SimEndpoint } from '../world/sim-endpoint.ts';
import { SimLinks } from '../world/sim-links.ts';
import { nsPerMs, VirtualTime, type Scheduler } from '../world/virtual-time.ts';
import type { WorldListener } from '../world/world-event.ts';
import { FakePeers } from './fake-peers.ts';
import { launchNode } from './launch-node.ts';
import { deadlockNs, Usage, type UsageLimits, type WorkBudget } from './limits.ts';
import { NetworkFaults } from './network-faults.ts';
import { noObservations, type Observations } from './observations.ts';
import { PeerNetwork } from './peer-network.ts';
import { SimNode } from './sim-node.ts';
import {
  clusterToken,
  type ClusterContext,
  type CreateProgram,
  type NodeSettings,
  type SimProgram,
  type Transport,
} from './sim-program.ts';

export interface SimClusterOptions extends NodeSettings {
  readonly seed: number;
  readonly conditions: SimulatedConditions;
  readonly recordsStacks?: boolean | undefined;
  /** The number of the program's blocks whose runs are counted. */
  readonly blocks?: number | undefined;
  readonly limits?: UsageLimits | undefined;
  readonly budget?: WorkBudget | undefined;
  /** Gives each node a clock of its own, in place of `clock`. `nowNs` is the time by which the limits grow. */
  readonly clocks?: { clockOf(node: NodeId): Scheduler; nowNs(): number } | undefined;
}

/**
 * Returns the options of a cluster in which only the node under test runs, among fake peers.
 * @param settings its `voters` says how many of the first nodes are voters
 */
export function singleNodeOptions(
  settings: Omit<NodeSettings, 'voters'> & { readonly voters: number },
  seed: number,
): SimClusterOptions {
  return { ...settings, seed, voters: settings.nodes.slice(0, settings.voters), conditions: realConditions };
}

/** A kill that is meant to interrupt a node waits at most this long for it to do something. */
const interruptWithinMs = 300;
/** The names of the random streams that delay HTTP requests. They model nothing, but another name changes every run. */
const endpointStreams: Readonly<Record<Transport, string>> = { connections: 'door', calls: 'endpoint' };

export class SimCluster<Program extends SimProgram = SimProgram> implements Cluster {
  readonly kind = 'sim';
  readonly token = clusterToken;
  readonly diskFaultsSkipped = undefined;
  readonly nodes: readonly NodeId[];
  readonly clock = new VirtualTime();
  readonly links: SimLinks;
  readonly network: PeerNetwork;
  readonly program: Program;
  readonly counts: Counts = zeroCounts();
  /** Complete once the cluster is disposed. */
  readonly observed: Observations;
  readonly exceededLimit: Promise<ExceededLimit>;
  readonly timingSkipped: Cluster['timingSkipped'];
  readonly orderInputs: Cluster['orderInputs'];
  declare readonly damage?: NonNullable<Cluster['damage']>;
  declare readonly peerTraffic?: NonNullable<Cluster['peerTraffic']>;
  readonly #context: ClusterContext;
  readonly #random: Random;
  readonly #networkFaults: NetworkFaults;
  readonly #nodesById = new Map<NodeId, SimNode>();
  readonly #endpoints: Partial<Record<AccessPath, Map<NodeId, Endpoint>>> = {};
  readonly #listeners: WorldListener[] = [];
  readonly #exitListeners: ((exit: NodeExit) => void)[] = [];
  readonly #exceeded = Promise.withResolvers<ExceededLimit>();
  #limit: ExceededLimit | undefined;
  /** Whether the cluster has run a conformance test. */
  #hasFakePeers = false;
  /** The time since which the simulator's own faults have been off. */
  #calmSinceNs = 0;

  constructor(createProgram: CreateProgram<Program>, options: SimClusterOptions) {
    const { seed, conditions, nodes, voters, heartbeatMs, electionMs, snapshotEntries, clocks } = options;
    this.nodes = nodes;
    this.observed = noObservations(options.blocks ?? 0);
    this.exceededLimit = this.#exceeded.promise;
    this.#random = seededRandom(forkSeed(seed, 'cluster'));
    const context: ClusterContext = {
      ...{ seed, conditions, nodes, voters, heartbeatMs, electionMs, snapshotEntries },
      time: this.clock,
      counts: this.counts,
      observed: this.observed,
      faults: { areOn: false },
      recordsStacks: options.recordsStacks === true,
      usage: new Usage(() => (clocks ?? this.clock).nowNs(), options.budget, options.limits),
      emit: (event) => {
        for (const listener of this.#listeners) listener(event, this.clock.nowNs());
      },
      exited: (exit) => this.#reportExit(exit),
      exceeded: (limit) => this.#exceed(limit),
    };
    this.#context = context;
    const program = createProgram(context);
    const names = [...nodes, ...(program.extraNodes ?? [])];
    this.program = program;
    this.links = new SimLinks(context, [...names, 'clients'], () => {
      this.freezeFaults(true);
      program.stopFaults?.();
    });
    this.#networkFaults = new NetworkFaults(context, this.links, names, program.transport);
    const network = new PeerNetwork(
      context,
      this.links,
      this.#networkFaults,
      this.#nodesById,
      program.transport,
    );
    this.network = network;
    for (const id of names) {
      const own = clocks === undefined ? context : { ...context, time: clocks.clockOf(id) };
      this.#nodesById.set(id, new SimNode(id, own, network, program));
    }
    this.timingSkipped = program.timingSkipped;
    this.orderInputs = program.orderInputs;
    if (program.damage !== undefined) this.damage = program.damage.bind(program);
    if (program.usesRpc)
      this.peerTraffic = () => ({ messages: this.observed.messages, malformed: network.capture.malformed });
    program.begin?.();
  }

  /** The first limit that a node exceeded. */
  get limit(): ExceededLimit | undefined {
    return this.#limit;
  }

  get areFaultsFrozen(): boolean {
    return !this.#context.faults.areOn;
  }

  get work(): number {
    return this.#context.usage.work;
  }

  node(id: NodeId): SimNode {
    const node = this.#nodesById.get(id);
    if (node === undefined) throw new LabError('environment', `${id} is not a node of this cluster.`);
    return node;
  }

  start(id: NodeId): Promise<void> {
    const node = this.node(id);
    if (node.state !== 'down') return misuse(`${id} is already running. Kill or stop it first.`);
    if (this.program.startsItself !== true) return this.#launch(node);
    return new Promise((resolve) => {
      node.start(() => {
        this.clock.settled();
        resolve();
      });
    });
  }

  stop(id: NodeId): Promise<void> {
    return this.#change(id, (node) => {
      this.#beforeEnd(node);
      node.stop();
    });
  }

  kill(id: NodeId): Promise<void> {
    return this.#kill(this.node(id), false);
  }

  cutPower(id: NodeId): Promise<void> {
    return this.#kill(this.node(id), true);
  }

  quit(id: NodeId): Promise<void> {
    return this.#change(id, (node) => {
      this.#findDeadlocks(node);
      node.withGoroutines((goroutines) => goroutines.dumpStacks());
      node.end();
    });
  }

  pause(id: NodeId): Promise<void> {
    return this.#change(id, (node) => node.pause());
  }

  resume(id: NodeId): Promise<void> {
    return this.#change(id, (node) => node.resume());
  }

  stallDisk(id: NodeId): Promise<void> {
    return this.#change(id, ({ machine }) => machine.disk.stall(this.clock.nowNs()));
  }

  resumeDisk(id: NodeId): Promise<void> {
    return this.#change(id, ({ machine }) => machine.disk.resume());
  }

  failDisk(id: NodeId, how: DiskFailure): Promise<void> {
    return this.#change(id, ({ machine }) => machine.disk.fail(how));
  }

  wipe(id: NodeId): Promise<void> {
    if (this.node(id).state === 'down') return this.#change(id, ({ machine }) => machine.disk.wipe());
    return misuse(`Cannot wipe the disk of ${id} while it is running. Kill it first.`);
  }

  diskBytes(id: NodeId): Promise<number | undefined> {
    return Promise.resolve(this.node(id).machine.disk.bytes);
  }

  output(id: NodeId): Promise<string> {
    return Promise.resolve(this.node(id).machine.output.tail);
  }

  log(id: NodeId): Promise<string> {
    return Promise.resolve(this.node(id).machine.output.log);
  }

  endpoint(id: NodeId, via: AccessPath): Endpoint {
    const endpoints = (this.#endpoints[via] ??= new Map<NodeId, Endpoint>());
    let endpoint = endpoints.get(id);
    if (endpoint === undefined) {
      const random = seededRandom(
        forkSeed(this.#context.seed, `${endpointStreams[this.program.transport]} ${via} ${id}`),
      );
      endpoint = new SimEndpoint({ time: this.clock, links: this.links, node: this.node(id), via, random });
      endpoints.set(id, endpoint);
    }
    return endpoint;
  }

  playPeers(id: NodeId, events: PeerEvents): Promise<PeerSimulator> {
    this.#hasFakePeers = true;
    return Promise.resolve(new FakePeers(this.node(id), this.network, events));
  }

  peerBytesSent(): Promise<ReadonlyMap<NodeId, number>> {
    return Promise.resolve(new Map([...this.network.bytesSent].filter(([id]) => this.nodes.includes(id))));
  }

  /** Calls `listener` for every future event of the simulation. */
  onEvent(listener: WorldListener): void {
    this.#listeners.push(listener);
  }

  onExit(listener: (exit: NodeExit) => void): void {
    this.#exitListeners.push(listener);
  }

  /** `links.reset()` also freezes the faults. */
  freezeFaults(isFrozen: boolean): void {
    this.#context.faults.areOn = !isFrozen;
    this.#calmSinceNs = isFrozen ? Math.min(this.#calmSinceNs, this.clock.nowNs()) : Infinity;
    if (!isFrozen) this.#networkFaults.resume();
  }

  async atRest(): Promise<void> {
    await this.program.atRest?.(this.clock);
  }

  [Symbol.asyncDispose](): Promise<void> {
    this.clock.stop();
    for (const node of this.#nodesById.values()) {
      this.#findDeadlocks(node);
      node.release();
    }
    return Promise.resolve();
  }

  async #launch(node: SimNode): Promise<void> {
    // The first limit decides a guest's test case. Each further attempt would take seconds to reach it again.
    if (this.#limit !== undefined && this.#hasFakePeers && this.program.hasGoroutines !== true)
      throw new NodeStartError(node.id, 'exited', this.#limit.message, node.machine.output.tail);
    const [min, max] = this.#context.conditions.startMs;
    const failure = await launchNode(node, min + randomFraction(this.#random) * (max - min));
    // If a limit ended the start, the run is stopping, and the node is not to blame.
    if (failure !== undefined && (this.#limit === undefined || this.#hasFakePeers)) throw failure;
  }

  /** The node's machine may delay a kill, so that it interrupts the node, unless an event has triggered the kill. */
  #kill(node: SimNode, isPowerCut: boolean): Promise<void> {
    return new Promise((resolve) => {
      let isDone = false;
      const interrupt = (): void => {
        if (isDone) return;
        isDone = true;
        node.end(isPowerCut);
        this.clock.settled();
        resolve();
      };
      if (
        node.isUp &&
        !this.links.hasJustTriggered &&
        node.machine.aimKill?.(this.#random, interrupt) === true
      ) {
        this.clock.after(interruptWithinMs * nsPerMs, interrupt);
        return;
      }
      this.#beforeEnd(node);
      node.end(isPowerCut);
      resolve();
    });
  }

  /** A test case ends its node before it disposes of the cluster. */
  #beforeEnd(node: SimNode): void {
    if (this.#hasFakePeers && this.#context.recordsStacks) this.#findDeadlocks(node);
  }

  #findDeadlocks(node: SimNode): void {
    const sinceNs = this.clock.nowNs() - deadlockNs;
    if (this.#calmSinceNs <= sinceNs) node.findDeadlocks(sinceNs);
  }

  #exceed(limit: ExceededLimit): void {
    const { node, message } = limit;
    this.#limit ??= limit;
    this.#exceeded.resolve(limit);
    this.clock.settled();
    for (const each of this.#nodesById.values()) each.end();
    // A run watches `exceededLimit`. A conformance test treats the node like one that a real cluster killed.
    if (!this.#hasFakePeers) return;
    const output = this.node(node).machine.output.tail;
    this.#reportExit({ code: null, limit: message, node, signal: null, output });
  }

  #reportExit(exit: NodeExit): void {
    for (const listener of this.#exitListeners) listener(exit);
    this.clock.settled();
  }

  #change(id: NodeId, apply: (node: SimNode) => void): Promise<void> {
    apply(this.node(id));
    return Promise.resolve();
  }
}

function misuse(message: string): Promise<never> {
  return Promise.reject(new LabError('environment', message));
}
