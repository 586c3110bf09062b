/** A cluster of a student's Raft on a virtual clock, network and disks. It is fully determined by its seed. */
import { forkSeed, seededRandom } from '@raft-lab/workloads';
import type { PeerEvents, PeerSimulator } from '../../../adapters/peers/peer-simulator.ts';
import { NodeStartError, type Cluster, type NodeExit, type PeerTraffic } from '../../../cluster/cluster.ts';
import type { NodeId } from '../../../formats/history/history.ts';
import { stacksMark } from '../../../formats/history/stacks.ts';
import type { Skip } from '../../../support/check-outcome.ts';
import { zeroCounts } from '../../../sim/world/counters.ts';
import { isGuest } from '../guest/guest.ts';
import { randomFraction, realConditions } from '../../../sim/world/conditions.ts';
import { fixedOrder, randomOrder } from '../../../sim/world/input-queue.ts';
import { SimLinks } from '../../../sim/world/sim-links.ts';
import { VirtualCluster } from '../../../sim/world/virtual-cluster.ts';
import { nsPerMs } from '../../../sim/world/virtual-time.ts';
import type { WorldEvent } from '../../../sim/world/world-event.ts';
import {
  noObservations,
  type ProgramClusterOptions,
  type ProgramContext,
  type Observations,
} from '../../../sim/incarnation/program-context.ts';
import { ProgramNetwork } from './program-network.ts';
import { ProgramNode, type NodeEvents } from './program-node.ts';
import { ProgramPeers } from './program-peers.ts';
import type { ExceededLimit } from '../../../formats/recording/program-run.ts';
import { clusterToken } from '../../../sim/incarnation/incarnation.ts';
import { guestLimits, Usage } from '../../../sim/incarnation/limits.ts';
import { nameOf } from '../../../explain/marks/source-lines.ts';
import type { SimulatedProgram } from './simulated-program.ts';

/** The node contract gives a node this long to start. */
const readyTimeoutMs = 10_000;
/** A kill that is meant to interrupt the node comes after one of its next few flushes or messages. */
const effectsBeforeKillMax = 4;
/** A lock counts as deadlocked if it has been held this long without faults. A lost RPC takes less than half. */
export const deadlockNs = 5e9;

const withStalls: Skip = {
  reason: 'the simulator stalled goroutines or lost messages, so a correct node can be slow or resend data',
  remedy: 'Run "raft-lab test --course" to check this.',
};

const withLosses: Skip = {
  reason: 'the simulator lost or reordered messages, so a correct node can be slow or resend data',
  remedy: 'Run "raft-lab test" to check this.',
};

interface SingleNodeSettings extends Pick<
  ProgramClusterOptions,
  'nodes' | 'heartbeatMs' | 'electionMs' | 'snapshotEntries'
> {
  /** How many of the first nodes are voters. */
  readonly voters: number;
}

/** Returns a factory for clusters in which only the node under test runs, for the conformance tests. */
export function programSingleNode(
  program: SimulatedProgram,
  seed: number,
  options: Pick<ProgramClusterOptions, 'recordsStacks' | 'budget'>,
) {
  return ({
    nodes,
    voters,
    heartbeatMs,
    electionMs,
    snapshotEntries,
  }: SingleNodeSettings): Promise<ProgramCluster> =>
    Promise.resolve(
      new ProgramCluster({
        program,
        seed,
        nodes,
        voters: nodes.slice(0, voters),
        heartbeatMs,
        electionMs,
        snapshotEntries,
        conditions: realConditions,
        stalls: 'none',
        ...options,
      }),
    );
}

export class ProgramCluster extends VirtualCluster<ProgramNode> implements Cluster {
  readonly token = clusterToken;
  readonly links: SimLinks;
  readonly timingSkipped: Skip | undefined;
  readonly orderInputs: Cluster['orderInputs'];
  readonly exceededLimit: Promise<ExceededLimit>;
  /** Complete once the cluster is disposed. */
  readonly observed: Observations;
  readonly #isGuest: boolean;
  readonly #context: ProgramContext;
  readonly #network: ProgramNetwork;
  readonly #exceeded = Promise.withResolvers<ExceededLimit>();
  #limit: ExceededLimit | undefined;
  #fakePeers: ProgramPeers | undefined;
  /** The time since which there have been no stalls. */
  #calmSinceNs = 0;

  constructor({
    stalls = 'all',
    program,
    ...options
  }: ProgramClusterOptions & { readonly program: SimulatedProgram }) {
    super(options, 'endpoint');
    const { seed, nodes, conditions } = options;
    const time = this.clock;
    this.exceededLimit = this.#exceeded.promise;
    this.#isGuest = isGuest(program);
    const isLossy = conditions.network.lost + conditions.network.reordered > 0;
    if (isGuest(program)) this.timingSkipped = isLossy ? withLosses : undefined;
    else this.timingSkipped = isLossy || stalls !== 'none' ? withStalls : undefined;
    this.observed = noObservations(isGuest(program) ? 0 : program.blocks.length);
    const allowed = new Set(typeof stalls === 'string' ? [] : stalls);
    this.#context = {
      ...options,
      time,
      usage: new Usage(() => time.nowNs(), options.budget, isGuest(program) ? guestLimits : undefined),
      observed: this.observed,
      isFaulty: false,
      allowsStall: (id) => stalls === 'all' || allowed.has(id),
    };
    const emit = (event: WorldEvent): void => (event.kind === 'cut' ? options.watch?.(event) : undefined);
    const linkContext = { seed, time, conditions, counts: zeroCounts(), emit };
    this.links = new SimLinks(linkContext, [...nodes, 'clients'], () => this.#stopFaults());
    this.#network = new ProgramNetwork(this.#context, this.links);
    const events = this.#nodeEvents();
    for (const id of nodes) this.nodesById.set(id, new ProgramNode(id, program, this.#context, events));
    if (!isGuest(program)) return;
    if (conditions.shufflesInputs === true)
      for (const id of nodes)
        this.node(id).inputOrder = randomOrder(seededRandom(forkSeed(seed, `inputs ${id}`)));
    this.orderInputs = (kinds) => {
      for (const id of nodes) this.node(id).inputOrder = kinds && fixedOrder(kinds);
    };
  }

  /** The first limit that a node exceeded. */
  get limit(): ExceededLimit | undefined {
    return this.#limit;
  }

  get work(): number {
    return this.#context.usage.work;
  }

  /** Starts the stalls and the loss of messages. They end with `links.reset()`. */
  startFaults(): void {
    this.#context.isFaulty = true;
    this.#calmSinceNs = Infinity;
  }

  freezeFaults(isFrozen: boolean): void {
    if (isFrozen) this.#stopFaults();
    else this.startFaults();
  }

  outputOf(node: NodeId): ProgramNode['output'] {
    return this.node(node).output;
  }

  protected async boot(node: ProgramNode): Promise<void> {
    const { id } = node;
    // The first limit decides a guest's test case. Each further attempt would take seconds to reach it again.
    if (this.#limit !== undefined && this.#isGuest && this.#fakePeers !== undefined)
      throw new NodeStartError(id, 'exited', this.#limit.message, node.output.tail);
    const [min, max] = this.#context.conditions.startMs;
    let where = '';
    const problem = await new Promise<NodeStartError['reason'] | undefined>((resolve) => {
      this.clock.after((min + randomFraction(this.random) * (max - min)) * nsPerMs, () => {
        const timeout = this.clock.after(readyTimeoutMs * nsPerMs, () => {
          resolve('not-ready');
          const at = node.waitingLine();
          if (at !== undefined) where = `, and is still at ${nameOf(at)}`;
          node.findDeadlocks(this.clock.nowNs() - deadlockNs);
          node.end();
        });
        node.start((isReady) => {
          timeout.run = null;
          this.clock.settled();
          resolve(isReady ? undefined : 'exited');
        });
      });
    });
    // If a limit ended the start, the run is stopping, and the node is not to blame.
    if (problem === undefined || (this.#limit !== undefined && this.#fakePeers === undefined)) return;
    const what =
      problem === 'exited'
        ? 'exited while it was starting'
        : `did not return from Make within ${readyTimeoutMs / 1_000} s${where}`;
    throw new NodeStartError(id, problem, `${id} ${what}.`, node.output.tail);
  }

  stop(id: NodeId): Promise<void> {
    return this.change(id, (node) => {
      // A test case kills its node before it disposes of the cluster.
      if (this.#fakePeers !== undefined && this.#context.recordsStacks === true) this.#findDeadlocks(node);
      node.end();
    });
  }

  /** Some kills are delayed until just after one of the node's next flushes or messages, unless an event triggered them. */
  kill(id: NodeId): Promise<void> {
    const node = this.node(id);
    const { isFaulty, conditions } = this.#context;
    const isTriggered = this.links.hasJustTriggered;
    if (node.state !== 'up' || isTriggered || !isFaulty || !this.random.chance(conditions.killDuringWrite))
      return this.stop(id);
    let effects = this.random.int(1, effectsBeforeKillMax);
    return this.interrupt(
      () => node.end(),
      (killNow) => {
        node.onEffect = () => {
          if (--effects === 0) killNow();
        };
      },
    );
  }

  quit(id: NodeId): Promise<void> {
    return this.change(id, (node) => {
      this.#findDeadlocks(node);
      node.output.note(`${stacksMark}\n${node.dumpStacks()}`);
      node.end();
    });
  }

  async cutPower(id: NodeId): Promise<void> {
    await this.kill(id);
    this.node(id).disk.cutPower();
  }

  output(id: NodeId): Promise<string> {
    return Promise.resolve(this.outputOf(id).tail);
  }

  log(id: NodeId): Promise<string> {
    return Promise.resolve(this.outputOf(id).log);
  }

  playPeers(id: NodeId, events: PeerEvents): Promise<PeerSimulator> {
    this.#fakePeers = new ProgramPeers(this.clock, this.node(id), events);
    return Promise.resolve(this.#fakePeers);
  }

  peerTraffic(): PeerTraffic {
    return { messages: this.observed.messages, malformed: this.#network.malformed };
  }

  peerBytesSent(): Promise<ReadonlyMap<NodeId, number>> {
    return Promise.resolve(new Map(this.#network.bytesSent));
  }

  [Symbol.asyncDispose](): Promise<void> {
    this.clock.stop();
    for (const node of this.nodesById.values()) {
      this.#findDeadlocks(node);
      node.end();
    }
    return Promise.resolve();
  }

  #nodeEvents(): NodeEvents {
    const report = ({ id, output }: ProgramNode, exit: Pick<NodeExit, 'code' | 'limit'>): void =>
      this.reportExit({ ...exit, node: id, signal: null, output: output.tail });
    return {
      send: (from, peer, line, stack) => {
        const to = this.nodesById.get(peer ?? '');
        if (to === undefined || to === from) return;
        if (this.#fakePeers === undefined) this.#network.call(from, to, line, stack);
        else this.#fakePeers.take(to.id, line);
      },
      exited: (node, code) => report(node, { code }),
      exceeded: (limit) => {
        this.#limit ??= limit;
        this.#exceeded.resolve(limit);
        this.clock.settled();
        for (const node of this.nodesById.values()) node.end();
        // A run watches `exceededLimit`. A conformance test treats the node like one that a real cluster killed.
        if (this.#fakePeers !== undefined)
          report(this.node(limit.node), { code: null, limit: limit.message });
      },
    };
  }

  #stopFaults(): void {
    this.#context.isFaulty = false;
    this.#calmSinceNs = Math.min(this.#calmSinceNs, this.clock.nowNs());
  }

  #findDeadlocks(node: ProgramNode): void {
    const sinceNs = this.clock.nowNs() - deadlockNs;
    if (this.#calmSinceNs <= sinceNs) node.findDeadlocks(sinceNs);
  }
}
