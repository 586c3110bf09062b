/**
 * The reference core, five or so of it, on a virtual clock, network and disks, in one thread: everything that
 * happens follows from a seed.
 */
import { forkSeed, seededRandom, type Random } from '@raft-lab/workloads';
import { raftRules, type Rules } from '@raft-lab/node/core/rules.ts';
import type { Cluster, ClusterOptions, Entrance, NodeExit } from '../../cluster/cluster.ts';
import type { Endpoint } from '../../cluster/adapters/endpoint.ts';
import type { PeerEvents, PeerSimulator } from '../../cluster/played-peers.ts';
import { LabError } from '../../support/lab-error.ts';
import type { NodeId } from '../../formats/history/history.ts';
import type { DiskFailure } from '../../formats/plan/plan.ts';
import type { Run } from '../../check/facts/facts.ts';
import { raftRuleNames } from '../../check/invariants/catalogue.ts';
import type { Leader, ReportViolation } from '../../check/invariants/full-view/cluster-checker.ts';
import { ViolationError } from '../../check/invariants/violation.ts';
import { Churn } from './churn.ts';
import { share, type Conditions } from './conditions.ts';
import { zeroCounts, type Counts } from '../counters.ts';
import { SimInvariants } from '../invariants/sim-invariants.ts';
import type { Mutant } from '@raft-lab/node/mutants/mutant.ts';
import { PeerNetwork } from './peer-network.ts';
import { SimEndpoint } from './sim-endpoint.ts';
import { SimLinks } from './sim-links.ts';
import { SimNode } from './sim-node.ts';
import { SimPeers } from './sim-peers.ts';
import { spareNames, SpareMachine } from './spare-machine.ts';
import type { Surroundings } from './surroundings.ts';
import { nsPerMs, VirtualTime } from './virtual-time.ts';
import { wrongNodes } from '../wrong-nodes.ts';
import type { World } from './world.ts';
import type { WorldEvent, WorldListener } from './world-event.ts';

export interface SimOptions extends Pick<
  ClusterOptions,
  'nodes' | 'voters' | 'heartbeatMs' | 'electionMs' | 'snapshotEntries'
> {
  readonly seed: number;
  readonly conditions: Conditions;
  /** A wrong node, by its name; one of a test's own brings its rules and parts. */
  readonly mutant?: Mutant | undefined;
  /** Whether a node goes on that breaks a law. Otherwise it ends there, and the run has failed. */
  readonly keepGoing?: boolean;
  /** Whether the laws look at every step. Default true. */
  readonly checksInvariants?: boolean;
  /** Whether the nodes print their traces (`docs/trace.md`). */
  readonly isTraced?: boolean;
}

/**
 * A tick is this part of a heartbeat: coarse, since each costs time, and fine enough to tell election
 * time-outs apart.
 */
const ticksPerHeartbeat = 2;
/**
 * How long new voters may take to catch up before a change is given up: shorter than in a process, since runs
 * are short.
 */
const catchUpMs = 5_000;
/** How long a kill waits for the node to write, at most. */
const killWithinMs = 300;
/** How long the first configuration may take to be in force again, and how often that is looked at. */
const restWithinMs = 2 * catchUpMs;
const restEveryMs = 20;

export class SimCluster implements Cluster {
  readonly kind = 'sim';
  readonly nodes: readonly NodeId[];
  readonly clock = new VirtualTime();
  readonly links: SimLinks;
  readonly token: string;
  readonly steadyPower = undefined;
  readonly counts: Counts = zeroCounts();
  /** The rules of every node's core. A rule that is replaced here is broken from the next step on. */
  readonly rules: Rules;
  readonly #options: SimOptions;
  readonly #mutant: Mutant | undefined;
  readonly #random: Random;
  readonly #network: PeerNetwork;
  readonly #nodes = new Map<NodeId, SimNode>();
  readonly #endpoints = new Map<string, SimEndpoint>();
  readonly #exitListeners: ((exit: NodeExit) => void)[] = [];
  readonly #listeners: WorldListener[] = [];
  readonly #churn: Churn | null;
  #violation: Run['brokenLaw'];

  constructor(options: SimOptions) {
    const { seed, nodes, conditions } = options;
    this.#options = options;
    this.#mutant = options.mutant && { ...wrongNodes.get(options.mutant.name), ...options.mutant };
    this.rules = { ...raftRules, ...this.#mutant?.rules };
    this.#random = seededRandom(forkSeed(seed, 'cluster'));
    this.nodes = nodes;
    const { churnEveryMs, wipeEveryMs } = conditions;
    const spares = wipeEveryMs === null ? [] : spareNames;
    const names = [...nodes, ...spares];
    this.token = forkSeed(seed, 'token').toString(16).padStart(32, '0');
    const surroundings = { seed, time: this.clock, conditions, counts: this.counts, tell: this.#tell };
    this.links = new SimLinks(surroundings, [...names, 'clients'], () => this.#becomeCalm());
    this.#network = new PeerNetwork(surroundings, this.links, this.#nodes);
    const world = this.#world(surroundings, names);
    const simulated = (some: readonly NodeId[]): SimNode[] =>
      some.map((name) => {
        const node = new SimNode(name, world);
        this.#nodes.set(name, node);
        return node;
      });
    const ofPlan = simulated(nodes);
    const ofSpare = simulated(spares);
    const spare = wipeEveryMs === null ? null : new SpareMachine(world, ofSpare, wipeEveryMs);
    this.#churn = churnEveryMs === null ? null : new Churn(world, ofPlan, spare, churnEveryMs);
  }

  /** The first law that was seen broken. */
  get violation(): Run['brokenLaw'] {
    return this.#violation;
  }

  start(node: NodeId): Promise<void> {
    const found = this.#node(node);
    if (found.state !== 'down') return misuse(`${node} runs already; kill or stop it first.`);
    return new Promise((resolve) => {
      found.start(() => {
        this.clock.settled();
        resolve();
      });
    });
  }

  stop(node: NodeId): Promise<void> {
    this.#node(node).end(`${node} stops`);
    return Promise.resolve();
  }

  kill(node: NodeId): Promise<void> {
    return this.#end(node, false);
  }

  cutPower(node: NodeId): Promise<void> {
    return this.#end(node, true);
  }

  stallDisk(node: NodeId): Promise<void> {
    this.#node(node).disk.stall();
    return Promise.resolve();
  }

  resumeDisk(node: NodeId): Promise<void> {
    this.#node(node).disk.resume();
    return Promise.resolve();
  }

  failDisk(node: NodeId, how: DiskFailure): Promise<void> {
    this.#node(node).disk.fail(how);
    return Promise.resolve();
  }

  pause(node: NodeId): Promise<void> {
    const found = this.#node(node);
    // The node may just have ended by itself, and then there is nothing to pause.
    if (found.state === 'up') found.pause();
    return Promise.resolve();
  }

  resume(node: NodeId): Promise<void> {
    const found = this.#node(node);
    if (found.state === 'paused') found.resume();
    return Promise.resolve();
  }

  wipe(node: NodeId): Promise<void> {
    const found = this.#node(node);
    if (found.state !== 'down') return misuse(`${node} runs, so its disk cannot be wiped; kill it first.`);
    found.disk.wipe();
    return Promise.resolve();
  }

  endpoint(node: NodeId, entrance: Entrance): Endpoint {
    const name = `${entrance} ${node}`;
    const cachedEndpoint = this.#endpoints.get(name);
    if (cachedEndpoint !== undefined) return cachedEndpoint;
    const endpoint = new SimEndpoint({
      time: this.clock,
      // Another label would draw another world for every seed.
      random: seededRandom(forkSeed(this.#options.seed, `door ${name}`)),
      links: this.links,
      node: this.#node(node),
      entrance,
    });
    this.#endpoints.set(name, endpoint);
    return endpoint;
  }

  onExit(listener: (exit: NodeExit) => void): void {
    this.#exitListeners.push(listener);
  }

  /** Calls `listener` with all that happens, from now on. */
  onEvent(listener: WorldListener): void {
    this.#listeners.push(listener);
  }

  output(node: NodeId): Promise<string> {
    return Promise.resolve(this.#node(node).output);
  }

  log(node: NodeId): Promise<string> {
    return this.output(node);
  }

  async atRest(): Promise<void> {
    const untilNs = this.clock.nowNs() + restWithinMs * nsPerMs;
    while (
      this.#churn?.isRestored === false &&
      this.#violation === undefined &&
      this.clock.nowNs() < untilNs
    ) {
      await this.clock.sleep(restEveryMs);
    }
  }

  playPeers(node: NodeId, events: PeerEvents): Promise<PeerSimulator> {
    const peers = new SimPeers(this.clock, node, this.#node(node), events);
    this.#network.play(peers);
    return Promise.resolve(peers);
  }

  peerBytesSent(): Promise<ReadonlyMap<NodeId, number>> {
    const ofPlan = [...this.#network.bytesSent].filter(([node]) => this.nodes.includes(node));
    return Promise.resolve(new Map(ofPlan));
  }

  diskBytes(node: NodeId): Promise<number | undefined> {
    return Promise.resolve(this.#node(node).disk.bytes);
  }

  [Symbol.asyncDispose](): Promise<void> {
    this.clock.stop();
    return Promise.resolve();
  }

  /** As often as the conditions say the moment is chosen: soon, while the node writes to its disk. */
  #end(node: NodeId, isPowerCut: boolean): Promise<void> {
    const found = this.#node(node);
    if (!found.isUp || this.#random.chance(1 - this.#options.conditions.killedWriting)) {
      found.end(undefined, isPowerCut);
      return Promise.resolve();
    }
    return new Promise((resolve) => {
      let done = false;
      const end = (): void => {
        if (done) return;
        done = true;
        found.end(undefined, isPowerCut);
        this.clock.settled();
        resolve();
      };
      const [, typicalMs] = this.#options.conditions.disk.flushMs;
      found.disk.onNextWrite(() => this.clock.after(share(this.#random) * 2 * typicalMs * nsPerMs, end));
      this.clock.after(killWithinMs * nsPerMs, end);
    });
  }

  #world(surroundings: Surroundings, names: readonly NodeId[]): World {
    const { voters, heartbeatMs, electionMs, snapshotEntries } = this.#options;
    const tickMs = heartbeatMs / ticksPerHeartbeat;
    const report: ReportViolation = (violation) => {
      if (violation === undefined) return;
      const { rule, node, message } = violation;
      this.#tell({ kind: 'law-broken', node, law: rule, message: `${message}.` });
      if (this.#options.keepGoing !== true) throw new ViolationError(violation);
    };
    return {
      ...surroundings,
      invariants: new SimInvariants(this.counts, voters, (node) => this.#node(node).disk, report),
      report,
      network: this.#network,
      nodes: names,
      voters,
      settings: { token: this.token, heartbeatMs, electionMs, snapshotEntries, leaseReads: false },
      tickMs,
      catchUpTicks: Math.round(catchUpMs / tickMs),
      mutant: this.#mutant,
      checksInvariants: this.#options.checksInvariants !== false,
      isTraced: this.#options.isTraced === true,
      keys: new Set(),
      rules: this.rules,
      leaders: () => this.#leaders(),
      isChanging: () => this.#isChanging(),
      failed: (node, error) => this.#failed(node, error),
    };
  }

  readonly #tell = (event: WorldEvent): void => {
    const atNs = this.clock.nowNs();
    for (const listener of this.#listeners) listener(event, atNs);
  };

  *#leaders(): Iterable<Leader> {
    for (const { id, running } of this.#nodes.values()) {
      const status = running?.monitor.status;
      if (running !== null && status?.role === 'leader')
        yield { node: id, term: status.term, log: running.monitor.log };
    }
  }

  #isChanging(): boolean {
    for (const { running } of this.#nodes.values()) if (running?.monitor.isChanging === true) return true;
    return false;
  }

  /**
   * Faults of the world end with those of the links: the rest of the run shows whether the cluster recovers.
   */
  #becomeCalm(): void {
    this.#network.calm();
    for (const { disk } of this.#nodes.values()) disk.calm();
    this.#churn?.calm();
  }

  #failed(node: NodeId, error: unknown): void {
    // A node may end when its disk refuses a write.
    if (this.#nodes.get(node)?.disk.isFailing === true && !(error instanceof ViolationError)) return;
    const message = error instanceof Error ? error.message : String(error);
    const violated = error instanceof ViolationError ? error.violation.rule : undefined;
    const law = raftRuleNames.find((name) => name === violated) ?? 'core';
    this.#violation ??= { law, node, message, atNs: this.clock.nowNs() };
    // The plan does not know the spare machine, so that nobody waits for it; the run has failed all the same.
    if (!this.nodes.includes(node)) return;
    const exit: NodeExit = { node, code: 1, signal: null, output: this.#node(node).output };
    for (const listener of this.#exitListeners) listener(exit);
    this.clock.settled();
  }

  #node(node: NodeId): SimNode {
    const found = this.#nodes.get(node);
    if (found === undefined) throw new LabError('environment', `${node} is not a node of this cluster.`);
    return found;
  }
}

function misuse(message: string): Promise<never> {
  return Promise.reject(new LabError('environment', message));
}
