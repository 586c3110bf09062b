/**
 * A cluster of reference nodes on a virtual clock, network and disks. It runs in one thread, and is fully
 * determined by its seed.
 */
import { forkSeed } from '@raft-lab/workloads';
import { raftRules, type Rules } from '@raft-lab/node/core/rules.ts';
import type { Cluster, ClusterOptions, DamageData } from '../../cluster/cluster.ts';
import type { PeerEvents, PeerSimulator } from '../../adapters/peers/peer-simulator.ts';
import type { NodeId } from '../../formats/history/history.ts';
import type { MessageLine } from '../../formats/history/messages.ts';
import { raftRuleNames } from '../../check/rules/rules.ts';
import type { Leader, ReportViolation } from '../../check/invariants/full-view/cluster-checker.ts';
import { ViolationError, type SimViolation } from '../../check/invariants/violation.ts';
import { Churn } from './churn.ts';
import { randomFraction, type SimulatedConditions } from '../world/conditions.ts';
import { zeroCounts, type Counts } from '../world/counters.ts';
import { SimInvariants } from './invariants/sim-invariants.ts';
import type { Mutant } from '@raft-lab/node/mutants/mutant.ts';
import { PeerNetwork } from './peer-network.ts';
import { RpcConnections } from './rpc-connections.ts';
import { SimLinks } from '../world/sim-links.ts';
import { ReferenceNode } from './reference-node.ts';
import { ReferencePeers } from './reference-peers.ts';
import { spareNames, SpareMachine } from './spare-machine.ts';
import type { SimContext } from '../world/sim-context.ts';
import { VirtualCluster } from '../world/virtual-cluster.ts';
import { nsPerMs } from '../world/virtual-time.ts';
import { withImplementation } from './mutant-implementations.ts';
import { catchUpMs, settingsOf, type World } from './world.ts';
import type { WorldEvent, WorldListener } from '../world/world-event.ts';

export interface ReferenceClusterOptions extends Pick<
  ClusterOptions,
  'nodes' | 'voters' | 'heartbeatMs' | 'electionMs' | 'snapshotEntries'
> {
  readonly seed: number;
  readonly conditions: SimulatedConditions;
  /**
   * The mutant to run instead of the correct node. A built-in mutant needs only its name. A test that defines
   * its own mutant must also supply the replacement rules and components.
   */
  readonly mutant?: Mutant | undefined;
  /**
   * Whether a node keeps running after it violates an invariant. By default it crashes, and the run fails.
   */
  readonly keepGoing?: boolean;
  /** Whether the invariants are checked after every step. Defaults to true. */
  readonly checksInvariants?: boolean;
  /** Whether the nodes print their traces (`docs/reference/trace.md`). */
  readonly isTraced?: boolean;
  /** Whether the nodes use the RPCs of `docs/reference/rpc.md`. Triggered steps and `message` faults need that. */
  readonly usesRpc?: boolean;
  readonly timingSkipped?: Cluster['timingSkipped'];
}

/**
 * After the faults stop, the simulator restores the initial voters. These are the timeout and the polling
 * interval of the wait for that change.
 */
const restoreTimeoutMs = 2 * catchUpMs;
const restorePollMs = 20;

export class ReferenceCluster extends VirtualCluster<ReferenceNode> implements Cluster {
  readonly links: SimLinks;
  readonly token: string;
  readonly timingSkipped: Cluster['timingSkipped'];
  readonly counts: Counts = zeroCounts();
  /**
   * The Raft rules (decision functions, such as `mayVote`) that all nodes share. Replacing a rule changes the
   * behaviour of every node from its next step on.
   */
  readonly rules: Rules;
  readonly #options: ReferenceClusterOptions;
  readonly #mutant: World['mutant'];
  readonly #network: PeerNetwork;
  readonly #rpc: RpcConnections | undefined;
  readonly #listeners: WorldListener[] = [];
  readonly #churn: Churn | null;
  readonly #damaged = new Set<NodeId>();
  #violation: SimViolation | undefined;

  constructor(options: ReferenceClusterOptions) {
    super(options, 'door');
    const { seed, nodes, conditions } = options;
    this.#options = options;
    this.#mutant = options.mutant && withImplementation(options.mutant);
    this.rules = { ...raftRules, ...this.#mutant?.rules };
    this.timingSkipped = options.timingSkipped;
    const { churnEveryMs, wipeEveryMs } = conditions;
    const spares = wipeEveryMs === null ? [] : spareNames;
    const names = [...nodes, ...spares];
    this.token = forkSeed(seed, 'token').toString(16).padStart(32, '0');
    const context = { seed, time: this.clock, conditions, counts: this.counts, emit: this.#emit };
    this.links = new SimLinks(context, [...names, 'clients'], () => this.#stopFaults());
    this.#rpc = options.usesRpc === true ? new RpcConnections(this.clock, this.links) : undefined;
    this.#network = new PeerNetwork(context, this.links, this.nodesById, this.#rpc);
    const world = this.#world(context, names);
    const simulated = (some: readonly NodeId[]): ReferenceNode[] =>
      some.map((name) => {
        const node = new ReferenceNode(name, world);
        this.nodesById.set(name, node);
        return node;
      });
    const planNodes = simulated(nodes);
    const spareNodes = simulated(spares);
    const spare = wipeEveryMs === null ? null : new SpareMachine(world, spareNodes, wipeEveryMs);
    this.#churn = churnEveryMs === null ? null : new Churn(world, planNodes, spare, churnEveryMs);
  }

  /** The first invariant violation or node failure, if any. */
  get violation(): SimViolation | undefined {
    return this.#violation;
  }

  /** The captured messages. Empty without `usesRpc`. */
  get messages(): readonly MessageLine[] {
    return this.#rpc?.captured ?? [];
  }

  protected boot(node: ReferenceNode): Promise<void> {
    return new Promise((resolve) => {
      node.start(() => {
        this.clock.settled();
        resolve();
      });
    });
  }

  stop(node: NodeId): Promise<void> {
    this.node(node).end(`${node} stops`);
    return Promise.resolve();
  }

  kill(node: NodeId): Promise<void> {
    return this.#end(node, false);
  }

  cutPower(node: NodeId): Promise<void> {
    return this.#end(node, true);
  }

  async damage(node: NodeId, damage: DamageData): ReturnType<DamageData> {
    const result = await damage(this.node(node).disk.stored);
    if (typeof result !== 'string') this.#damaged.add(node);
    return result;
  }

  /** Calls `listener` for every future event of the simulation. */
  onEvent(listener: WorldListener): void {
    this.#listeners.push(listener);
  }

  output(node: NodeId): Promise<string> {
    return Promise.resolve(this.node(node).output);
  }

  log(node: NodeId): Promise<string> {
    return this.output(node);
  }

  freezeFaults(isFrozen: boolean): void {
    this.#network.stopFaults(isFrozen);
    for (const { disk } of this.nodesById.values()) disk.stopFaults(isFrozen);
  }

  async atRest(): Promise<void> {
    const untilNs = this.clock.nowNs() + restoreTimeoutMs * nsPerMs;
    while (
      this.#churn?.isRestored === false &&
      this.#violation === undefined &&
      this.clock.nowNs() < untilNs
    ) {
      await this.clock.sleep(restorePollMs);
    }
  }

  playPeers(node: NodeId, events: PeerEvents): Promise<PeerSimulator> {
    const peers = new ReferencePeers(this.clock, node, this.node(node), events);
    this.#network.setFakePeers(peers);
    return Promise.resolve(peers);
  }

  peerBytesSent(): Promise<ReadonlyMap<NodeId, number>> {
    const planNodes = [...this.#network.bytesSent].filter(([node]) => this.nodes.includes(node));
    return Promise.resolve(new Map(planNodes));
  }

  [Symbol.asyncDispose](): Promise<void> {
    this.clock.stop();
    return Promise.resolve();
  }

  /**
   * Kills a node. With probability `killDuringWrite`, the kill is delayed until the node's next disk write,
   * so that it happens during or just after that write. A kill that an event triggered is never delayed.
   */
  #end(node: NodeId, isPowerCut: boolean): Promise<void> {
    const found = this.node(node);
    if (
      !found.isUp ||
      this.links.hasJustTriggered ||
      this.random.chance(1 - this.#options.conditions.killDuringWrite)
    ) {
      found.end(undefined, isPowerCut);
      return Promise.resolve();
    }
    const [, typicalMs] = this.#options.conditions.disk.flushMs;
    return this.interrupt(
      () => found.end(undefined, isPowerCut),
      (killNow) =>
        found.disk.onNextWrite(() =>
          this.clock.after(randomFraction(this.random) * 2 * typicalMs * nsPerMs, killNow),
        ),
    );
  }

  #world(context: SimContext, names: readonly NodeId[]): World {
    const { voters } = this.#options;
    const report: ReportViolation = (violation) => {
      // These invariants assume stable storage.
      if (violation === undefined || this.#damaged.size > 0) return;
      const { rule, node, message } = violation;
      if (this.#mutant?.waivedRules?.includes(rule) === true) return;
      this.#emit({ kind: 'violation', node, rule, message: `${message}.` });
      if (this.#options.keepGoing !== true) throw new ViolationError(violation);
    };
    return {
      ...context,
      invariants: new SimInvariants(this.counts, voters, (node) => this.node(node).disk, report),
      report,
      network: this.#network,
      nodes: names,
      voters,
      ...settingsOf(this.#options, this.token),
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

  readonly #emit = (event: WorldEvent): void => {
    const atNs = this.clock.nowNs();
    if (event.kind === 'state' && event.state === 'down') this.#rpc?.close(event.node);
    for (const listener of this.#listeners) listener(event, atNs);
  };

  *#leaders(): Iterable<Leader> {
    for (const { id, running } of this.nodesById.values()) {
      const status = running?.monitor.status;
      if (running !== null && status?.role === 'leader')
        yield { node: id, term: status.term, log: running.monitor.log };
    }
  }

  #isChanging(): boolean {
    for (const { running } of this.nodesById.values()) if (running?.monitor.isChanging === true) return true;
    return false;
  }

  /**
   * Stops the simulator's own random faults. Called when the test runner heals all links, so that the rest of
   * the run tests recovery.
   */
  #stopFaults(): void {
    this.freezeFaults(true);
    this.#churn?.stopFaults();
  }

  #failed(node: NodeId, error: unknown): void {
    // A node is allowed to exit when its disk rejects a write.
    if (this.nodesById.get(node)?.disk.isFailing === true && !(error instanceof ViolationError)) return;
    const message = error instanceof Error ? error.message : String(error);
    const violated = error instanceof ViolationError ? error.violation.rule : undefined;
    const rule = raftRuleNames.find((name) => name === violated) ?? 'core';
    if (!this.#damaged.has(node))
      this.#violation ??= { invariant: rule, node, message, atNs: this.clock.nowNs() };
    // Do not report an exit of the spare machine to the test runner, which knows only the nodes of the plan.
    // The violation recorded above still fails the run.
    if (!this.nodes.includes(node)) return;
    this.reportExit({ node, code: 1, signal: null, output: this.node(node).output });
  }
}
