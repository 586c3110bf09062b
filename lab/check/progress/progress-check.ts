import { certainVoters } from '../../formats/history/configurations.ts';
import type {
  ChangeEvent,
  ClientEvent,
  HistoryEvent,
  NodeId,
  ProgressDemand,
  Status,
} from '../../formats/history/history.ts';
import { isClientEvent } from '../../formats/history/operations.ts';
import { nsPerMs } from '../format.ts';
import type { ClusterState } from './cluster-state.ts';
import { Leadership } from './leadership.ts';
import { stallLimitMs } from './limits.ts';
import { LocalViews } from './local-views.ts';
import { appliedIn, type Goal, type Majority, type StatusEvent } from './progress-state.ts';
import { CountedTime } from './promptness.ts';
import { Requests } from './requests.ts';
import { goalOf, hasStalled, type CheckedState } from './rule.ts';
import { StallTimer, type IndexSource } from './stall-timer.ts';

type CheckEvent = Extract<HistoryEvent, { f: 'progress-check' }>;

/**
 * `void` means that a fault, an exit or a membership change took the majority away. `open` is no result yet.
 * An advisory check that is not met ends as `advice`.
 */
export type ProgressOutcome = 'met' | 'stalled' | 'advice' | 'void' | 'open';

export function isUnmet(outcome: ProgressOutcome): boolean {
  return outcome === 'stalled' || outcome === 'open';
}

/** Where a majority stood after the latest event. The cluster moves on after a check has ended, so this is stored. */
interface Standing extends Pick<CheckedState, 'voters' | 'hasTerms' | 'lagging' | 'goal'> {
  readonly majority: Majority;
}

/**
 * Follows one progress check through its events, and applies `rule.ts` after each.
 *
 * Four transitions change its state: `#enterTerm`, `#serve`, `#advance` and `#close`. These invariants hold after every
 * event, and `progress-check.test.ts` checks them on random histories:
 *
 * 1. `nodes` never changes, and `voters` and `lagging` are among `majority.members`, which are among `nodes`.
 * 2. `start.time <= sinceNs`, and `sinceNs` never decreases.
 * 3. `writtenNs` and `targetIndex` belong to `term`: a new term discards both, except under a partial partition.
 *    No node lags without a `targetIndex`.
 * 4. `outcome` is `open` until `end` is set. After that, the check takes no event.
 * 5. `met` implies that `goal` is `done`, and `stalled` that it is not, and that the limit has passed since `sinceNs`.
 */
export class ProgressCheck implements CheckedState {
  /** The event that began the check, and says what is demanded. */
  readonly start: CheckEvent;
  /** Measures for how long the majority has not advanced. */
  readonly timer: StallTimer;
  /** When the majority last advanced. */
  sinceNs: number;
  /** The applied index that the members must reach. Undefined until the leader is known to have committed. */
  targetIndex: number | undefined;
  #standing: Standing;
  #result: { readonly outcome: ProgressOutcome; readonly end: HistoryEvent } | undefined;
  /** Whether captured messages show the replication, so that the limit need not allow for an unseen search of a log. */
  #seesReplication = false;

  // Each field below follows one kind of evidence. Only `#cluster` knows of events before the check.
  readonly #cluster: ClusterState;
  readonly #leadership = new Leadership();
  readonly #requests = new Requests();
  readonly #time: CountedTime;
  readonly #views: LocalViews | undefined;

  constructor(start: CheckEvent, majority: Majority, cluster: ClusterState) {
    this.start = start;
    this.sinceNs = start.time;
    this.#cluster = cluster;
    this.#time = new CountedTime(start.time);
    const readsShowLag = start.value.catchesUp === true && cluster.guarantees.localReads !== 'none';
    this.#views = readsShowLag ? new LocalViews() : undefined;
    const ends = cluster.statuses.values().map(({ value }) => value.status.lastLogIndex ?? 0);
    this.timer = new StallTimer(Math.max(0, ...ends, ...cluster.applied.values()));
    this.#standing = { ...this.#withVoters(majority), hasTerms: false, lagging: [], goal: 'leader' };
    this.#reassess();
  }

  /** @param majority the nodes that must make progress after the event */
  take(event: HistoryEvent, majority: Majority | undefined): void {
    if (this.#result !== undefined) throw new RangeError('a progress check takes no event after its end');
    if (majority?.nodes.join() !== this.nodes.join()) {
      this.#close('void', event);
      return;
    }
    const { advances } = this.timer;
    if (majority !== this.majority) this.#standing = { ...this.#standing, ...this.#withVoters(majority) };
    this.timer.pass(this.#time.passTo(event.time, majority.members, this.#cluster.delays));
    this.#takeEvidence(event);
    this.#reassess();
    this.timer.see(['goal', this.goal, this.#requests.servedNs.size, majority.members]);
    if (this.timer.advances > advances) this.#advance(event.time);

    if (this.goal === 'done') this.#close('met', event);
    else if (hasStalled(this)) this.#close(this.#mayBeDisrupted ? 'void' : 'stalled', event);
    else if (event.f === 'progress-check' && event.value.stage === 'ends') this.#close('open', event);
  }

  /** The next leader must commit a write of its own, and gives a new target. */
  #enterTerm(wasPrompt: boolean): void {
    this.timer.seeNewTerm(wasPrompt);
    // Under a partial partition, a voter that cannot reach the leader may campaign without deposing it.
    if (this.majority.cuts.length > 0) return;
    this.#requests.servedNs.delete('write');
    this.targetIndex = undefined;
  }

  /** A request of this kind has succeeded for the first time. */
  #serve(request: Goal, nowNs: number): void {
    this.#requests.servedNs.set(request, nowNs);
    // With terms, the leader's next status gives an index that includes this write.
    if (request === 'write') this.targetIndex = this.hasTerms ? undefined : Math.max(0, ...this.#applied);
  }

  /** The majority has reached a new milestone, so a stall needs new failures. */
  #advance(nowNs: number): void {
    this.sinceNs = nowNs;
    this.#requests.failing.clear();
  }

  #close(outcome: Exclude<ProgressOutcome, 'advice'>, end: HistoryEvent): void {
    this.#result = { outcome: this.isAdvisory && isUnmet(outcome) ? 'advice' : outcome, end };
  }

  #takeEvidence(event: HistoryEvent): void {
    if (isClientEvent(event)) this.#takeOperation(event);
    if (event.f === 'progress-check') this.#seesReplication = event.value.seesMessages === true;
    if (!('node' in event) || !this.nodes.includes(event.node)) return;
    if (event.f === 'status' || event.f === 'partial-status') {
      if (event.value.asked < this.start.time) return;
      this.#time.seeResponse(event.node, event.time);
      if (event.f === 'status') this.#takeStatus(event);
      for (const field of ['lastLogIndex', 'commitIndex', 'appliedIndex'] as const)
        if (field !== 'lastLogIndex' || event.value.status.role !== 'leader')
          this.#takeIndex([event.node, field], event.value.status[field] ?? 0);
    } else if (event.f === 'replication') {
      const { leader, response, index, offset = 0 } = event.value;
      if (offset > 0) this.timer.see(['snapshot-offset', event.node, leader, offset]);
      this.#takeIndex([event.node, response, leader], index);
    } else if (event.f === 'change-membership') this.#takeRequest('change', event);
  }

  /** Only a write can depend on entries beyond the target. A store may append those by itself, or for each failed change. */
  #takeIndex(source: IndexSource, index: number): void {
    if (this.goal === 'write' || index <= (this.targetIndex ?? Infinity)) this.timer.seeIndex(source, index);
  }

  #takeOperation(event: ClientEvent): void {
    if (!this.#requests.admit(event)) return;
    this.#views?.see(event);
    const isDemanded =
      event.f === 'write' || (event.f === 'read' && event.key === (this.demand.key ?? event.key));
    this.#takeRequest(isDemanded ? event.f : undefined, event);
  }

  #takeRequest(request: Goal | undefined, { type, node, time }: ClientEvent | ChangeEvent): void {
    if (type === 'invoke' || type === 'fail') this.timer.seeRequest(type === 'invoke' ? 1 : -1);
    if (type === 'invoke' || request === undefined || !this.servers.includes(node)) return;
    if (type === 'ok' && !this.hasServed(request)) this.#serve(request, time);
    if (type !== 'ok' && request === this.goal) this.#requests.failing.add(node);
  }

  #takeStatus(event: StatusEvent): void {
    const { plan, writtenTerm } = this.#cluster;
    const wasPrompt = this.#time.hasCountedFor(plan.electionMs[1]);
    const { isNewTerm, isNewLeader } = this.#leadership.take(event, this.voters.includes(event.node));
    if (isNewTerm) this.#enterTerm(wasPrompt);
    if (isNewLeader && wasPrompt) this.timer.seeNewLeader();
    // A leader without a no-op entry need not know or spread the commit index before its first write.
    const hasCommitted = this.writtenNs !== undefined || writtenTerm === this.term;
    if (event.node === this.leader && hasCommitted && event.value.asked >= (this.writtenNs ?? 0))
      this.targetIndex ??= appliedIn(event) ?? 0;
  }

  /** The goal comes last, because `goalOf` reads the rest of the standing. */
  #reassess(): void {
    const { leaderTerm, statuses, applied } = this.#cluster;
    const hasTerms = leaderTerm !== undefined && this.voters.every((node) => statuses.has(node));
    const lagging = this.majority.members.filter(
      (node) => (applied.get(node) ?? Infinity) < (this.targetIndex ?? 0),
    );
    this.#standing = { ...this.#standing, hasTerms, lagging };
    this.#standing = { ...this.#standing, goal: goalOf(this) };
  }

  #withVoters(majority: Majority): Pick<Standing, 'majority' | 'voters'> {
    const voters = certainVoters(this.#cluster.conditions.possible);
    return { majority, voters: voters.filter((node) => majority.members.includes(node)) };
  }

  // The rest only reads the state. `ProgressState` and `CheckedState` describe these values.

  get demand(): ProgressDemand {
    return this.start.value;
  }

  get stableMs(): number {
    return this.demand.stableMs ?? 0;
  }

  get outcome(): ProgressOutcome {
    return this.#result?.outcome ?? 'open';
  }

  get end(): HistoryEvent | undefined {
    return this.#result?.end;
  }

  get majority(): Majority {
    return this.#standing.majority;
  }

  get nodes(): readonly NodeId[] {
    return this.majority.nodes;
  }

  get voters(): readonly NodeId[] {
    return this.#standing.voters;
  }

  get hasTerms(): boolean {
    return this.#standing.hasTerms;
  }

  get lagging(): readonly NodeId[] {
    return this.#standing.lagging;
  }

  get goal(): Goal {
    return this.#standing.goal;
  }

  get statuses(): ReadonlyMap<NodeId, StatusEvent> {
    return this.#leadership.statuses;
  }

  get leaders(): ReadonlyMap<number, NodeId> {
    return this.#leadership.leaders;
  }

  get term(): number {
    return this.#leadership.term;
  }

  get leader(): NodeId | undefined {
    return this.#leadership.leader;
  }

  get uncountedMs(): number {
    return this.#time.uncountedMs;
  }

  get isAdvisory(): boolean {
    return this.majority.cuts.length > 0 && !this.#cluster.guarantees.survivesPartialPartitions;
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
    return this.#requests.servedNs.get('write');
  }

  get keptLeaderMs(): number {
    const polledNs = Math.min(...this.voters.map((node) => this.statuses.get(node)?.value.asked ?? 0));
    return (polledNs - (this.writtenNs ?? Infinity)) / nsPerMs;
  }

  get hasFailedRequests(): boolean {
    if (this.goal === 'change') return this.#requests.failing.size > 0;
    if (this.goal === 'visibility') return this.#views?.haveResponded(this.outdated) === true;
    return (
      (this.goal !== 'read' && this.goal !== 'write') ||
      this.servers.every((node) => this.#requests.failing.has(node))
    );
  }

  get limitMs(): number {
    const { plan, guarantees, backoffEndsNs, roundTripMs } = this.#cluster;
    if (this.isAdvisory) return plan.recoverWithinMs;
    const backoffMs = (backoffEndsNs - this.sinceNs) / nsPerMs;
    return stallLimitMs(plan, this, {
      guarantees,
      // Only an index shows that a member with an old value is advancing.
      isOpaque: (!this.hasTerms || this.goal === 'visibility') && this.#applied.length === 0,
      backoffMs,
      roundTripMs,
      entries: this.#seesReplication ? 0 : this.#gap(),
    });
  }

  status(node: NodeId): Status | undefined {
    return this.statuses.get(node)?.value.status;
  }

  hasServed(request: Goal): boolean {
    return this.#requests.servedNs.has(request);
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

  /** Returns how many entries of the leader's log a member has not applied. */
  #gap(): number {
    const leader = this.statuses.get(this.leader ?? '');
    const { lastLogIndex = appliedIn(leader) ?? 0, snapshotIndex = 0 } = leader?.value.status ?? {};
    return lastLogIndex - Math.max(snapshotIndex, Math.min(...this.#applied));
  }
}
