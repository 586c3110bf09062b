/** Follows the quiet phases of a history without progress checks. */
import type { Plan } from '../../formats/plan/plan.ts';
import { certainVoters, Configurations } from '../../formats/history/configurations.ts';
import type { HistoryEvent, NemesisEvent, NodeId, Status } from '../../formats/history/history.ts';
import { hasWritten, isClientEvent } from '../../formats/history/operations.ts';
import { type StatusEvent, appliedIn } from '../../check/progress/progress-state.ts';

/** What a quiet phase is waiting for. Each new term begins again with `leader`. */
type Goal = 'leader' | 'catch-up' | 'write' | 'stability' | 'done';

/**
 * Elections are random, and the nodes' timeouts may differ from the plan's. So elections are counted instead of
 * timed: each is progress, until this many terms have begun or this many leaders have been replaced.
 */
const termsMax = 40;
const deposedMax = 10;
/** A leader may find and fill the gap in a follower's log at one entry per heartbeat. */
const heartbeatsPerEntry = 2;

/** What the whole history has shown so far. */
interface Known {
  readonly statuses: Map<NodeId, StatusEvent>;
  /** The highest term in which a node has reported being the leader. */
  leaderTerm: number | undefined;
  /** The highest `leaderTerm` at which a successful write was invoked. */
  writtenTerm: number | undefined;
}

export class QuietPhases {
  /** The phase in progress, or else the last one. */
  latest: Convergence | undefined;
  readonly #plan: Plan;
  readonly #configurations: Configurations;
  readonly #known: Known = { statuses: new Map(), leaderTerm: undefined, writtenTerm: undefined };
  readonly #invocations = new Map<number, { readonly index: number; readonly term: number | undefined }>();

  constructor(plan: Plan) {
    this.#plan = plan;
    this.#configurations = new Configurations(plan.voters);
  }

  /** Processes the next event of the history. */
  take(event: HistoryEvent): void {
    const known = this.#known;
    const phase = this.latest?.end === undefined ? this.latest : undefined;
    this.#configurations.take(event);
    if (event.f === 'status') {
      const { role, term } = event.value.status;
      if (role !== 'idle' || known.statuses.has(event.node)) known.statuses.set(event.node, event);
      if (role === 'leader') known.leaderTerm = Math.max(known.leaderTerm ?? 0, term);
      phase?.takeStatus(event);
    } else if (event.f === 'quiet' && event.value.stage === 'in-force') {
      this.latest = new Convergence(event, certainVoters(this.#configurations.possible), this.#plan, known);
    } else if (event.f === 'quiet' && event.value.stage === 'ends') {
      if (phase !== undefined) phase.end = event;
    } else if (isClientEvent(event)) {
      const { process, index, type, time } = event;
      const invoked = this.#invocations.get(process);
      if (type === 'invoke') this.#invocations.set(process, { index, term: known.leaderTerm });
      else this.#invocations.delete(process);
      if (invoked === undefined || !hasWritten(event)) return;
      if (invoked.term !== undefined) known.writtenTerm = Math.max(known.writtenTerm ?? 0, invoked.term);
      if (phase !== undefined && invoked.index > phase.start.index) phase.takeWrite(time);
    }
  }
}

/** The state of one quiet phase. */
export class Convergence {
  readonly start: NemesisEvent;
  end: NemesisEvent | undefined;
  /** The connected nodes that are certainly voters. Only these must follow the leader. */
  readonly voters: readonly NodeId[];
  /** Without roles and terms, only the write can be checked. */
  readonly hasTerms: boolean;
  readonly stableMs: number;
  /** The latest status of each connected node in this phase. */
  readonly statuses = new Map<NodeId, StatusEvent>();
  /** The leader of each term in this phase. */
  readonly leaders = new Map<number, NodeId>();
  goal: Goal;
  term = -1;
  /** When a write succeeded in `term`. */
  writtenNs: number | undefined;
  /** The leader's applied index, which the voters must reach. */
  targetIndex: number | undefined;
  readonly #plan: Plan;
  readonly #known: Known;
  /** The highest known log index before the phase. */
  readonly #backlogEnd: number;
  #terms = 0;
  #progressNs: number;

  constructor(start: NemesisEvent, voters: readonly NodeId[], plan: Plan, known: Known) {
    const { nodes, fault } = start.value;
    this.start = start;
    this.voters = voters.filter((node) => nodes.includes(node));
    this.hasTerms = known.leaderTerm !== undefined && this.voters.every((node) => known.statuses.has(node));
    this.stableMs = (fault.kind === 'quiet' ? fault.stableMs : undefined) ?? 2 * plan.electionMs[1];
    this.goal = this.hasTerms ? 'leader' : 'write';
    this.#plan = plan;
    this.#known = known;
    this.#backlogEnd = Math.max(
      0,
      ...known.statuses.values().map((event) => event.value.status.lastLogIndex ?? appliedIn(event) ?? 0),
    );
    this.#progressNs = start.time;
  }

  get nodes(): readonly NodeId[] {
    return this.start.value.nodes;
  }

  get leader(): NodeId | undefined {
    const node = this.leaders.get(this.term);
    return node !== undefined && this.status(node)?.role === 'leader' ? node : undefined;
  }

  get lagging(): NodeId[] {
    return this.voters.filter(
      (node) => (appliedIn(this.statuses.get(node)) ?? Infinity) < (this.targetIndex ?? 0),
    );
  }

  /** Whether there have been more elections than chance can explain. */
  get isUnstable(): boolean {
    return this.#terms > termsMax || this.leaders.size > deposedMax;
  }

  /** When the time limit started: at the last progress. */
  get sinceNs(): number {
    return this.isUnstable ? this.start.time : this.#progressNs;
  }

  /** Returns how long the nodes may make no progress, given the run's limit for recovery. */
  limitMs(recoveryMs: number): number {
    if (this.isUnstable || this.goal === 'leader') return recoveryMs;
    if (this.goal === 'stability') return recoveryMs + this.stableMs;
    const applied = this.voters.flatMap((node) => appliedIn(this.statuses.get(node)) ?? []);
    const backlog = Math.max(0, this.#backlogEnd - Math.min(...applied));
    return recoveryMs + backlog * heartbeatsPerEntry * this.#plan.heartbeatMs;
  }

  status(node: NodeId): Status | undefined {
    return this.statuses.get(node)?.value.status;
  }

  takeStatus(event: StatusEvent): void {
    const { node, time, value } = event;
    if (!this.hasTerms || this.goal === 'done') return;
    if (value.asked < this.start.time || !this.start.value.nodes.includes(node)) return;
    const { role, term } = value.status;
    const before = appliedIn(this.statuses.get(node)) ?? Infinity;
    this.statuses.set(node, event);
    if (before < Math.min(this.targetIndex ?? this.#backlogEnd, appliedIn(event) ?? 0))
      this.#progressNs = time;
    if (role === 'leader') this.leaders.set(term, node);
    if (term > this.term && (role === 'leader' || this.voters.includes(node))) {
      this.term = term;
      this.#terms += 1;
      this.#progressNs = time;
      this.writtenNs = this.targetIndex = undefined;
    }
    // A leader without a no-op entry need not know or spread the commit index before its first write.
    const hasCommitted = this.writtenNs !== undefined || this.#known.writtenTerm === this.term;
    if (node === this.leader && hasCommitted && value.asked >= (this.writtenNs ?? 0))
      this.targetIndex ??= appliedIn(event) ?? 0;
    this.#advance(time);
  }

  takeWrite(timeNs: number): void {
    if (this.goal !== 'write') return;
    this.writtenNs = timeNs;
    this.targetIndex = undefined;
    this.#advance(timeNs);
  }

  #advance(timeNs: number): void {
    const goal = this.hasTerms ? this.#nextGoal() : 'done';
    if (goal !== this.goal) this.#progressNs = timeNs;
    this.goal = goal;
  }

  #nextGoal(): Goal {
    const { leader, voters, writtenNs } = this;
    if (leader === undefined || voters.some((node) => this.status(node)?.term !== this.term)) return 'leader';
    if (this.lagging.length > 0) return 'catch-up';
    if (writtenNs === undefined) return 'write';
    const polledNs = Math.min(
      ...[leader, ...voters].map((node) => this.statuses.get(node)?.value.asked ?? 0),
    );
    return polledNs >= writtenNs + this.stableMs * 1e6 ? 'done' : 'stability';
  }
}
