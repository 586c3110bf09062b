import type {
  ClientEvent,
  HistoryEvent,
  NodeId,
  Status,
  ChangeEvent,
  ProgressDemand,
} from '../../formats/history/history.ts';
import type { ClusterState } from './cluster-state.ts';
import { stallLimitMs } from './limits.ts';
import {
  appliedIn,
  type Goal,
  type Majority,
  type StatusEvent,
  type CheckedState,
} from './progress-state.ts';
import { LocalViews } from './local-views.ts';
import { countedShare } from './promptness.ts';
import { goalOf, hasStalled } from './rule.ts';
import { StallTimer } from './stall-timer.ts';
import { certainVoters } from '../../formats/history/configurations.ts';
import { isClientEvent } from '../../formats/history/operations.ts';
import { nsPerMs } from '../format.ts';

type CheckEvent = Extract<HistoryEvent, { f: 'progress-check' }>;

/**
 * `void` means that a fault, an exit or a membership change took the majority away. `open` is no result yet.
 * An advisory check that is not met ends as `advice`.
 */
export type ProgressOutcome = 'met' | 'stalled' | 'advice' | 'void' | 'open';

export function isUnmet(outcome: ProgressOutcome): boolean {
  return outcome === 'stalled' || outcome === 'open';
}

/** The runner records an event at least this often during a check. A longer gap is the lab's, and does not count. */
export const eventGapMsMax = 500;

/** Collects what the events of one progress check show, and applies `rule.ts` after each. */
export class ProgressCheck implements CheckedState {
  readonly start: CheckEvent;
  readonly demand: ProgressDemand;
  end: HistoryEvent | undefined;
  outcome: ProgressOutcome = 'open';
  goal: Goal = 'leader';
  hasTerms = false;
  lagging: readonly NodeId[] = [];
  majority: Majority;
  voters: readonly NodeId[];
  readonly statuses = new Map<NodeId, StatusEvent>();
  readonly leaders = new Map<number, NodeId>();
  readonly timer: StallTimer;
  term = -1;
  targetIndex: number | undefined;
  sinceNs: number;
  /** How much time has not counted, because the machine was busy. */
  uncountedMs = 0;
  readonly #cluster: ClusterState;
  readonly #servedNs = new Map<Goal, number>();
  /** The processes whose open operation began in this check. */
  readonly #invoked = new Set<number>();
  /** The nodes that have failed a request since the last advance. */
  readonly #failing = new Set<NodeId>();
  readonly #respondedNs: Map<NodeId, number>;
  readonly #views: LocalViews | undefined;
  #seesReplication = false;
  #nowNs: number;
  #lateNs = -Infinity;

  constructor(start: CheckEvent, majority: Majority, cluster: ClusterState) {
    this.start = start;
    this.demand = start.value;
    this.majority = majority;
    this.#cluster = cluster;
    this.voters = this.#votersIn(majority);
    const readsShowLag = start.value.catchesUp === true && cluster.guarantees.localReads !== 'none';
    this.#views = readsShowLag ? new LocalViews() : undefined;
    this.sinceNs = this.#nowNs = start.time;
    this.#respondedNs = new Map(majority.nodes.map((node) => [node, start.time]));
    const ends = cluster.statuses.values().map(({ value }) => value.status.lastLogIndex ?? 0);
    this.timer = new StallTimer(Math.max(0, ...ends, ...cluster.applied.values()));
    this.#updateGoal();
  }

  get nodes(): readonly NodeId[] {
    return this.majority.nodes;
  }

  get isAdvisory(): boolean {
    return this.majority.cuts.length > 0 && !this.#cluster.guarantees.survivesPartialPartitions;
  }

  get stableMs(): number {
    return this.demand.stableMs ?? 0;
  }

  get leader(): NodeId | undefined {
    const node = this.leaders.get(this.term);
    return node !== undefined && this.status(node)?.role === 'leader' ? node : undefined;
  }

  /** The nodes of which one must serve. If the voters must agree on a leader, that leader must. */
  get servers(): readonly NodeId[] {
    const { leader, stableMs, majority } = this;
    return leader !== undefined && stableMs > 0 ? [leader] : majority.candidates;
  }

  get outdated(): readonly NodeId[] {
    return this.#views?.outdated(this.majority.members) ?? [];
  }

  get writtenNs(): number | undefined {
    return this.#servedNs.get('write');
  }

  get keptLeaderMs(): number {
    const polledNs = Math.min(...this.voters.map((node) => this.statuses.get(node)?.value.asked ?? 0));
    return (polledNs - (this.writtenNs ?? Infinity)) / nsPerMs;
  }

  get hasFailedRequests(): boolean {
    if (this.goal === 'change') return this.#failing.size > 0;
    if (this.goal === 'visibility') return this.#views?.haveResponded(this.outdated) === true;
    return (
      (this.goal !== 'read' && this.goal !== 'write') || this.servers.every((node) => this.#failing.has(node))
    );
  }

  get limitMs(): number {
    const { plan, guarantees, backoffEndsNs } = this.#cluster;
    if (this.isAdvisory) return plan.recoverWithinMs;
    const backoffMs = (backoffEndsNs - this.sinceNs) / nsPerMs;
    return stallLimitMs(plan, this, {
      guarantees,
      // Only an index shows that a member with an old value is advancing.
      isOpaque: (!this.hasTerms || this.goal === 'visibility') && this.#applied.length === 0,
      backoffMs,
      entries: this.#seesReplication ? 0 : this.#gap(),
    });
  }

  status(node: NodeId): Status | undefined {
    return this.statuses.get(node)?.value.status;
  }

  hasServed(request: Goal): boolean {
    return this.#servedNs.has(request);
  }

  /** @param majority the nodes that must make progress after the event */
  take(event: HistoryEvent, majority: Majority | undefined): void {
    if (majority?.nodes.join() !== this.nodes.join()) this.outcome = 'void';
    else {
      const { advances } = this.timer;
      if (majority !== this.majority) [this.majority, this.voters] = [majority, this.#votersIn(majority)];
      this.#passTime(event.time);
      this.#see(event);
      this.#updateGoal();
      this.timer.see(`${majority.members.join()} owe ${this.goal} after ${this.#servedNs.size} requests`);
      if (this.timer.advances > advances) {
        this.sinceNs = event.time;
        this.#failing.clear();
      }
      if (this.goal === 'done') this.outcome = 'met';
      else if (hasStalled(this)) this.outcome = this.#mayBeDisrupted ? 'void' : 'stalled';
    }
    if (this.outcome !== 'open' || (event.f === 'progress-check' && event.value.stage === 'ends'))
      this.end = event;
    if (this.isAdvisory && this.end !== undefined && isUnmet(this.outcome)) this.outcome = 'advice';
  }

  /** Whether a connected node may have been removed, which lets it depose correct leaders. */
  get #mayBeDisrupted(): boolean {
    if (this.#cluster.keepingRemoved.size > 0) return this.timer.isUnstable;
    return (
      this.timer.isUnstable && this.leaders.size > 1 && this.#cluster.configurations.certain === undefined
    );
  }

  get #applied(): number[] {
    return this.majority.members.flatMap((node) => this.#cluster.applied.get(node) ?? []);
  }

  #updateGoal(): void {
    const { leaderTerm, statuses, applied } = this.#cluster;
    this.hasTerms = leaderTerm !== undefined && this.voters.every((node) => statuses.has(node));
    this.lagging = this.majority.members.filter(
      (node) => (applied.get(node) ?? Infinity) < (this.targetIndex ?? 0),
    );
    this.goal = goalOf(this);
  }

  #votersIn({ members }: Majority): NodeId[] {
    return certainVoters(this.#cluster.conditions.possible).filter((node) => members.includes(node));
  }

  #passTime(nowNs: number): void {
    const ms = Math.min(eventGapMsMax, (nowNs - this.#nowNs) / nsPerMs);
    const share = countedShare(this.majority.members, this.#respondedNs, this.#cluster.delays, nowNs);
    this.timer.pass(share * ms);
    this.uncountedMs += (1 - share) * ms;
    this.#nowNs = nowNs;
    if (share < 1) this.#lateNs = nowNs;
  }

  #see(event: HistoryEvent): void {
    if (isClientEvent(event)) this.#seeOperation(event);
    if (event.f === 'progress-check') this.#seesReplication = event.value.seesMessages === true;
    if (!('node' in event) || !this.nodes.includes(event.node)) return;
    if (event.f === 'status' || event.f === 'partial-status') {
      if (event.value.asked < this.start.time) return;
      this.#respondedNs.set(event.node, event.time);
      if (event.f === 'status') this.#seeStatus(event);
      for (const field of ['lastLogIndex', 'commitIndex', 'appliedIndex'] as const)
        if (field !== 'lastLogIndex' || event.value.status.role !== 'leader')
          this.#seeIndex(event.node, field, event.value.status[field] ?? 0);
    } else if (event.f === 'replication') {
      const { leader, response, index, offset = 0 } = event.value;
      if (offset > 0) this.timer.see(`${event.node} receives byte ${offset} from ${leader}`);
      this.#seeIndex(event.node, `${response} from ${leader}`, index);
    } else if (event.f === 'change-membership') this.#seeRequest('change', event);
  }

  /** Only a write can depend on entries beyond the target. A store may append those by itself, or for each failed change. */
  #seeIndex(node: NodeId, name: string, index: number): void {
    if (this.goal === 'write' || index <= (this.targetIndex ?? Infinity))
      this.timer.seeIndex(`${node} ${name}`, index);
  }

  #seeOperation(event: ClientEvent): void {
    if (event.type === 'invoke') this.#invoked.add(event.process);
    else if (!this.#invoked.delete(event.process)) return;
    this.#views?.see(event);
    const isDemanded =
      event.f === 'write' || (event.f === 'read' && event.key === (this.demand.key ?? event.key));
    this.#seeRequest(isDemanded ? event.f : undefined, event);
  }

  #seeRequest(request: Goal | undefined, { type, node, time }: ClientEvent | ChangeEvent): void {
    if (type === 'invoke' || type === 'fail') this.timer.seeRequest(type === 'invoke' ? 1 : -1);
    if (type === 'invoke' || request === undefined || !this.servers.includes(node)) return;
    if (type !== 'ok') {
      if (request === this.goal) this.#failing.add(node);
    } else if (!this.hasServed(request)) {
      this.#servedNs.set(request, time);
      // With terms, the leader's next status gives an index that includes this write.
      if (request === 'write') this.targetIndex = this.hasTerms ? undefined : Math.max(0, ...this.#applied);
    }
  }

  #seeStatus(event: StatusEvent): void {
    const { node, time, value } = event;
    const { role, term } = value.status;
    const { plan, writtenTerm } = this.#cluster;
    this.statuses.set(node, event);
    const wasPrompt = time - this.#lateNs > plan.electionMs[1] * nsPerMs;
    if (term > this.term && (role === 'leader' || this.voters.includes(node))) {
      this.term = term;
      this.timer.seeNewTerm(wasPrompt);
      this.#servedNs.delete('write');
      this.targetIndex = undefined;
    }
    if (role === 'leader' && !this.leaders.has(term)) {
      this.leaders.set(term, node);
      if (wasPrompt) this.timer.seeNewLeader();
    }
    // A leader without a no-op entry need not know or spread the commit index before its first write.
    const hasCommitted = this.writtenNs !== undefined || writtenTerm === this.term;
    if (node === this.leader && hasCommitted && value.asked >= (this.writtenNs ?? 0))
      this.targetIndex ??= appliedIn(event) ?? 0;
  }

  /** Returns how many entries of the leader's log a member has not applied. */
  #gap(): number {
    const leader = this.statuses.get(this.leader ?? '');
    const { lastLogIndex = appliedIn(leader) ?? 0, snapshotIndex = 0 } = leader?.value.status ?? {};
    return lastLogIndex - Math.max(snapshotIndex, Math.min(...this.#applied));
  }
}
