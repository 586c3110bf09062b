import { Configurations } from '../../formats/history/configurations.ts';
import { contractGuarantees, recordedGuarantees, type Guarantees } from '../../formats/history/guarantees.ts';
import { DelayTracker } from '../../formats/history/delays.ts';
import type { HistoryEvent, NodeId, ClientEvent, NemesisEvent } from '../../formats/history/history.ts';
import type { Plan } from '../../formats/plan/plan.ts';
import { conditionsAfter, initialConditions, type Conditions } from '../facts/periods.ts';
import type { StatusEvent } from './progress-state.ts';
import { hasWritten, isClientEvent } from '../../formats/history/operations.ts';
import { affectsDisks, impairsNodes } from '../../scenario/fault-traits.ts';
import type { RunSetup } from '../../formats/history/setup.ts';

/** What a history has shown about its cluster so far. */
export class ClusterState {
  readonly plan: Plan;
  readonly configurations: Configurations;
  readonly delays = new DelayTracker();
  readonly statuses = new Map<NodeId, StatusEvent>();
  /** The latest applied index of each node that reports one, with or without a term. */
  readonly applied = new Map<NodeId, number>();
  /** The highest commit index of each node. A restart may reset that index, but keeps the entries. */
  readonly committed = new Map<NodeId, number>();
  conditions: Conditions;
  guarantees: Guarantees = contractGuarantees;
  /** Whether a majority owes progress while other nodes are paused. */
  checksPauses = false;
  /** The highest term in which a node has reported being the leader. */
  leaderTerm: number | undefined;
  /** The highest `leaderTerm` at which a successful write was invoked. */
  writtenTerm: number | undefined;
  /** When every fault will have been over for as long as it lasted. */
  backoffEndsNs = 0;
  /** The longest round trip under the lasting latency. */
  roundTripMs = 0;
  /** The steps that leave a store's node running after its removal. */
  readonly keepingRemoved = new Set<string>();
  readonly #invokedInTerm = new Map<number, number | undefined>();
  readonly #faultBeganNs = new Map<string, number>();

  constructor(plan: Plan) {
    this.plan = plan;
    this.configurations = new Configurations(plan.voters);
    this.conditions = initialConditions(this.configurations.possible);
  }

  take(event: HistoryEvent): void {
    this.delays.take(event);
    this.conditions = conditionsAfter(this.conditions, event, this.plan.nodes);
    if (this.configurations.take(event))
      this.conditions = { ...this.conditions, possible: this.configurations.possible };
    if (isClientEvent(event)) this.#takeOperation(event);
    else if (event.process === 'nemesis') this.#takeFault(event);
    else if (event.f === 'setup') this.#takeSetup(event.value);
    else if (event.f === 'status' || event.f === 'partial-status') this.#takeStatus(event);
    else if (event.f === 'network')
      this.roundTripMs = 2 * Math.max(0, ...event.value.links.map(({ ms }) => ms));
    else if (event.f === 'emptied')
      for (const known of [this.statuses, this.applied, this.committed]) known.delete(event.node);
  }

  #takeStatus(event: Extract<HistoryEvent, { f: 'status' | 'partial-status' }>): void {
    const { commitIndex, appliedIndex = commitIndex } = event.value.status;
    if (appliedIndex === undefined) this.applied.delete(event.node);
    else this.applied.set(event.node, appliedIndex);
    if (commitIndex !== undefined)
      this.committed.set(event.node, Math.max(commitIndex, this.committed.get(event.node) ?? 0));
    if (event.f !== 'status') return;
    const { role, term } = event.value.status;
    // The lab itself supplies the role `idle`, even for a store without a status.
    if (role !== 'idle' || this.leaderTerm !== undefined) this.statuses.set(event.node, event);
    if (role === 'leader') this.leaderTerm = Math.max(this.leaderTerm ?? 0, term);
  }

  #takeSetup(setup: RunSetup): void {
    this.guarantees = recordedGuarantees(setup);
    this.checksPauses = setup.checksPauses === true;
  }

  #takeOperation(event: ClientEvent): void {
    const term = this.#invokedInTerm.get(event.process);
    if (event.type === 'invoke') this.#invokedInTerm.set(event.process, this.leaderTerm);
    else this.#invokedInTerm.delete(event.process);
    if (term !== undefined && hasWritten(event)) this.writtenTerm = Math.max(this.writtenTerm ?? 0, term);
  }

  #takeFault({ time, value: { step, stage, fault, nodes } }: NemesisEvent): void {
    if (stage === 'begins' && impairsNodes(fault)) this.#faultBeganNs.set(step, time);
    if (stage === 'begins' && 'keepsRunning' in fault && !this.guarantees.runsAsNonMember)
      this.keepingRemoved.add(step);
    if (stage === 'over' || stage === 'skipped') this.keepingRemoved.delete(step);
    if (stage !== 'over') return;
    // A node may have reported entries that it had not flushed.
    if (affectsDisks(fault)) for (const node of nodes) this.committed.delete(node);
    const lengthNs = time - (this.#faultBeganNs.get(step) ?? time);
    this.#faultBeganNs.delete(step);
    this.backoffEndsNs = Math.max(this.backoffEndsNs, time + lengthNs);
  }
}
