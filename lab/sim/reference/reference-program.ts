/** The reference node as the program of a simulated cluster, with the observers of its internal state. */
import { raftRules, type Rules } from '@raft-lab/node/core/rules.ts';
import type { Leader, ReportViolation } from '../../check/invariants/full-view/cluster-checker.ts';
import { ViolationError, type SimViolation } from '../../check/invariants/violation.ts';
import { raftRuleNames } from '../../check/rules/rules.ts';
import type { Clock, Cluster, DamageData } from '../../cluster/cluster.ts';
import type { NodeId } from '../../formats/history/history.ts';
import { messageOf } from '../../support/lab-error.ts';
import { SimCluster, type SimClusterOptions } from '../cluster/sim-cluster.ts';
import {
  clusterToken,
  type ClusterContext,
  type NodeHandle,
  type SimProgram,
} from '../cluster/sim-program.ts';
import { nsPerMs } from '../world/virtual-time.ts';
import { Churn } from './churn.ts';
import { SimInvariants } from './invariants/sim-invariants.ts';
import { withImplementation } from './mutant-implementations.ts';
import { ReferenceMachine } from './reference-machine.ts';
import { spareNames, SpareMachine } from './spare-machine.ts';
import { catchUpMs, settingsOf, type ChangedNode, type World } from './world.ts';

export interface ReferenceOptions extends Partial<Pick<World, 'keptEntries' | 'countsWork'>> {
  /**
   * The mutant to run instead of the correct node. A built-in mutant needs only its name. A test that defines
   * its own mutant must also supply the replacement rules and components.
   */
  readonly mutant?: ChangedNode | undefined;
  /**
   * Whether a node keeps running after it violates an invariant. By default it crashes, and the run fails.
   */
  readonly keepGoing?: boolean;
  /** Whether the invariants are checked after every step. Defaults to true. */
  readonly checksInvariants?: boolean;
  /** Whether the nodes print their traces (`docs/reference/trace.md`). */
  readonly isTraced?: boolean;
  /** See `SimProgram.usesRpc`. By default, the nodes exchange the core's own messages. */
  readonly usesRpc?: boolean;
  readonly timingSkipped?: Cluster['timingSkipped'];
}

/**
 * After the faults stop, the simulator restores the initial voters. These are the timeout and the polling
 * interval of the wait for that change.
 */
const restoreTimeoutMs = 2 * catchUpMs;
const restorePollMs = 20;

export function referenceCluster(
  options: ReferenceOptions & SimClusterOptions,
): SimCluster<ReferenceProgram> {
  return new SimCluster((context) => new ReferenceProgram(context, options), options);
}

export class ReferenceProgram implements SimProgram {
  readonly transport = 'connections';
  readonly startsItself = true;
  readonly usesRpc: boolean;
  readonly timingSkipped: Cluster['timingSkipped'];
  readonly extraNodes: readonly NodeId[];
  /**
   * The Raft rules (decision functions, such as `mayVote`) that all nodes share. Replacing a rule changes the
   * behaviour of every node from its next step on.
   */
  readonly rules: Rules;
  readonly #context: ClusterContext;
  readonly #world: World;
  readonly #machines = new Map<NodeId, ReferenceMachine>();
  readonly #damaged = new Set<NodeId>();
  #churn: Churn | undefined;
  #violation: SimViolation | undefined;

  constructor(context: ClusterContext, options: ReferenceOptions) {
    const { nodes, voters, conditions, counts, emit } = context;
    const mutant = options.mutant && withImplementation(options.mutant);
    this.usesRpc = options.usesRpc === true;
    this.timingSkipped = options.timingSkipped;
    this.extraNodes = conditions.wipeEveryMs === null ? [] : spareNames;
    this.rules = { ...raftRules, ...mutant?.rules };
    // Unlike a student's node, this one has to start under faults too.
    context.faults.areOn = true;
    const report: ReportViolation = (violation) => {
      // These invariants assume stable storage.
      if (violation === undefined || this.#damaged.size > 0) return;
      const { rule, node, message } = violation;
      if (options.mutant?.waivedRules?.includes(rule) === true) return;
      emit({ kind: 'violation', node, rule, message: `${message}.` });
      if (options.keepGoing !== true) throw new ViolationError(violation);
    };
    this.#context = context;
    this.#world = {
      ...context,
      ...settingsOf(context, clusterToken),
      nodes: [...nodes, ...this.extraNodes],
      invariants: new SimInvariants(counts, voters, (node) => this.#machine(node).disk, report),
      report,
      mutant,
      rules: this.rules,
      usesRpc: this.usesRpc,
      checksInvariants: options.checksInvariants !== false,
      isTraced: options.isTraced === true,
      countsWork: options.countsWork === true,
      keptEntries: options.keptEntries,
      keys: new Set(),
      leaders: () => this.#leaders(),
      isChanging: () => this.#machines.values().some(({ running }) => running?.monitor.isChanging === true),
      failed: (node, error) => this.#failed(this.#machine(node), error),
    };
  }

  /** The first invariant violation or node failure, if any. */
  get violation(): SimViolation | undefined {
    return this.#violation;
  }

  install(node: NodeHandle): ReferenceMachine {
    const machine = new ReferenceMachine(node, { ...this.#world, time: node.context.time });
    this.#machines.set(node.id, machine);
    return machine;
  }

  begin(): void {
    const world = this.#world;
    const { churnEveryMs, wipeEveryMs } = world.conditions;
    const machinesOf = (names: readonly NodeId[]): ReferenceMachine[] => names.map((id) => this.#machine(id));
    const spare =
      wipeEveryMs === null ? null : new SpareMachine(world, machinesOf(this.extraNodes), wipeEveryMs);
    if (churnEveryMs !== null)
      this.#churn = new Churn(world, machinesOf(this.#context.nodes), spare, churnEveryMs);
  }

  stopFaults(): void {
    this.#churn?.stopFaults();
  }

  async damage(node: NodeId, damage: DamageData): ReturnType<DamageData> {
    const result = await damage(this.#machine(node).disk.stored);
    if (typeof result !== 'string') this.#damaged.add(node);
    return result;
  }

  async atRest(time: Clock): Promise<void> {
    const untilNs = time.nowNs() + restoreTimeoutMs * nsPerMs;
    while (this.#churn?.isRestored === false && this.#violation === undefined && time.nowNs() < untilNs)
      await time.sleep(restorePollMs);
  }

  #machine(id: NodeId): ReferenceMachine {
    const machine = this.#machines.get(id);
    if (machine === undefined) throw new RangeError(`there is no node ${id}`);
    return machine;
  }

  *#leaders(): Iterable<Leader> {
    for (const { id, running } of this.#machines.values()) {
      const status = running?.monitor.status;
      if (running !== null && status?.role === 'leader')
        yield { node: id, term: status.term, log: running.monitor.log };
    }
  }

  #failed(machine: ReferenceMachine, error: unknown): void {
    // A node is allowed to exit when its disk rejects a write.
    if (machine.disk.isFailing && !(error instanceof ViolationError)) return;
    const { nodes, observed, exited } = this.#context;
    const [node, message, atNs] = [machine.id, messageOf(error), machine.node.context.time.nowNs()];
    const violated = error instanceof ViolationError ? error.violation.rule : undefined;
    const invariant = raftRuleNames.find((name) => name === violated) ?? 'core';
    observed.crashes.push({ node, atNs, message, stack: undefined });
    if (!this.#damaged.has(node)) this.#violation ??= { invariant, node, message, atNs };
    // Do not report an exit of the spare machine to the test runner, which knows only the nodes of the plan.
    // The violation recorded above still fails the run.
    if (nodes.includes(node)) exited({ node, code: 1, signal: null, output: machine.output.tail });
  }
}
