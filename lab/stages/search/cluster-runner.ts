/** Starts the clusters of a search, and gives each the episodes that the agenda has for it. */
import { forkSeed } from '@raft-lab/workloads';
import { factsOf, type Facts } from '../../check/facts/facts.ts';
import { adviceOnHalves } from '../../check/properties/quorum.ts';
import type { HistoryEvent } from '../../formats/history/history.ts';
import type { Plan } from '../../formats/plan/plan.ts';
import { describePosition } from '../../run/describe-position.ts';
import type { IdleCluster } from '../../run/phases/inputs.ts';
import { Progress } from '../../run/progress.ts';
import type { ClusterPool, PooledRun } from '../pool/cluster-pool.ts';
import type { LocalHooks } from '../pool/driver.ts';
import { stallLimitOf } from '../pool/line-timer.ts';
import { Agenda, type Booking, type AgendaItem, type SearchGoal } from './agenda.ts';
import type { ClusterPlans } from './cluster-plans.ts';
import { coverageOf } from './search-coverage.ts';
import type { SearchTime } from './search-time.ts';
import { nextInSequence, sequenceMax, sequencePlan } from './sequence.ts';

/** A cluster of the search. */
export interface Assignment {
  readonly plan: Plan;
  /** Undefined until the node's features are known. */
  booking: Booking | undefined;
  /** Set if the cluster gets its episodes one by one. */
  readonly isSequence: boolean;
}

interface Parts {
  readonly pool: Pick<ClusterPool, 'run' | 'admits' | 'running'>;
  readonly goal: SearchGoal;
  readonly time: SearchTime;
  /** The plans for a node that has every feature. */
  readonly assumed: ClusterPlans;
  /** Ends the set-up with what the first cluster has shown, and returns the plans for the node. */
  readonly onSetUp: (facts: Facts, formationMs: number) => Promise<ClusterPlans>;
  /** Whether an earlier stage has checked the adapter and formed a cluster. */
  readonly isChecked: boolean;
}

/** The most clusters that start before one has formed. With more, most would play only one or two episodes. */
const earlyMax = 16;

export class ClusterRunner {
  /** Undefined until the first cluster has formed. */
  agenda: Agenda | undefined;
  plans: ClusterPlans;
  /** How many clusters have been started. */
  started = 0;
  /** Set if not even a single cluster forms. */
  isUnusable = false;
  readonly #parts: Parts;
  /** What each cluster that plays a sequence waits for, the oldest first. Only that one's is ever formatted. */
  readonly #positions = new Map<Assignment, () => string>();
  #settingUp: Promise<Agenda> | undefined;

  constructor(parts: Parts) {
    this.#parts = parts;
    this.plans = parts.assumed;
  }

  /** What the oldest cluster waits for, if it is known. */
  get position(): string | undefined {
    return this.#positions.values().next().value?.();
  }

  /** The `lanes` of a search loop. */
  readonly admits = (): boolean => {
    const { pool, isChecked } = this.#parts;
    const isWanted = this.agenda !== undefined || (isChecked && this.#reuses && this.started < earlyMax);
    return pool.admits(this.#reuses) && isWanted;
  };

  /** Returns a further cluster, unless there is no work for one. */
  assign(): Assignment | undefined {
    const { agenda, plans } = this;
    const { goal, time, pool } = this.#parts;
    if (this.isUnusable) return undefined;
    if (agenda === undefined) {
      const seed = forkSeed(goal.firstSeed, `cluster ${this.started++}`);
      return { plan: sequencePlan(plans, seed), booking: undefined, isSequence: true };
    }
    const hasTime = time.allows('formation', 'episode', 'ending');
    if ((time.isLimited && !hasTime) || (!hasTime && pool.running > 0 && !this.#isWorthForming(agenda)))
      return undefined;
    const episode = agenda.next(hasTime);
    if (episode === undefined) return undefined;
    this.started += 1;
    const booking = agenda.book(episode.plan.voters.length);
    booking.episodes.push(episode);
    const plan = this.#reuses ? sequencePlan(plans, episode.plan.seed, episode.plan) : episode.plan;
    return { plan, booking, isSequence: this.#reuses };
  }

  async run(assignment: Assignment, cancelled: AbortSignal): Promise<PooledRun> {
    const { pool, time } = this.#parts;
    const unused = new AbortController();
    const beganMs = performance.now();
    using _ = { [Symbol.dispose]: () => this.#positions.delete(assignment) };
    const run = await pool.run(assignment.plan, AbortSignal.any([cancelled, unused.signal]), {
      adapterCheck: 'changes',
      diskFaultsOptional: true,
      stallLimitMs: stallLimitOf(assignment.plan),
      ...(assignment.isSequence && { hooks: this.#hooks(assignment, () => unused.abort()) }),
    });
    const [faultsMs, healMs] = ['faults', 'heal'].map((phase) => phaseMs(run.outcome.history, phase));
    if (faultsMs === undefined || healMs === undefined || run.wasCancelled) return run;
    time.add('ending', performance.now() - beganMs - healMs);
    if (!assignment.isSequence) {
      time.add('formation', faultsMs);
      time.add('episode', healMs - faultsMs);
    }
    return run;
  }

  /** The plans of a search without a core may leave out features or properties, so each needs its own cluster. */
  get #reuses(): boolean {
    return this.#parts.goal.hasCore && this.#parts.time.isDear;
  }

  /** Whether the running clusters would leave work for one that starts now, or have not shown their pace yet. */
  #isWorthForming(agenda: Agenda): boolean {
    const { time, pool } = this.#parts;
    const episodeMs = time.meanMs('episode');
    if (!this.#reuses || agenda.needsOtherSize || episodeMs === 0) return true;
    return (agenda.owed * episodeMs) / pool.running > time.meanMs('formation');
  }

  /** @param cancel ends a cluster that gets no episode */
  #hooks(assignment: Assignment, cancel: () => void): LocalHooks {
    const { time } = this.#parts;
    const { plan } = assignment;
    const progress = new Progress();
    const show = (position: string): void => void this.#positions.set(assignment, () => position);
    let sinceMs = performance.now();
    const lap = (): number => {
      const beganMs = sinceMs;
      sinceMs = performance.now();
      return sinceMs - beganMs;
    };
    show('starting nodes');
    return {
      onProgress: show,
      onEvent: (event) => {
        progress.see(event);
        if (progress.phase !== 'start')
          this.#positions.set(assignment, () => describePosition(plan, progress, event.time));
      },
      onFormed: async (history) => {
        const ms = lap();
        const agenda = await (this.#settingUp ??= this.#setUp(factsOf({ plan, history }), ms));
        time.add('formation', ms);
        assignment.booking ??= agenda.book(plan.voters.length);
        show('waiting for a second cluster to form');
      },
      nextScenario: (cluster) => {
        const isFirst = plan.scenarios?.length === 0;
        const ms = lap();
        if (!isFirst) time.add('episode', ms);
        const episode = this.#nextEpisode(assignment, cluster);
        if (isFirst && episode === undefined) cancel();
        return Promise.resolve(episode && nextInSequence(plan, episode.plan));
      },
    };
  }

  async #setUp(facts: Facts, formationMs: number): Promise<Agenda> {
    const { goal, onSetUp } = this.#parts;
    this.plans = await onSetUp(facts, formationMs);
    return (this.agenda = new Agenda(this.plans, goal));
  }

  #nextEpisode({ plan, booking }: Assignment, { history, spares }: IdleCluster): AgendaItem | undefined {
    const { time, goal } = this.#parts;
    const ended = plan.scenarios?.length ?? 0;
    if (booking === undefined || !goal.hasCore) return undefined;
    if (ended < booking.episodes.length) return booking.episodes[ended];
    if (ended > 0) {
      const facts = factsOf({ plan, history });
      booking.seen = { counts: coverageOf(facts), episodes: ended };
      // By the end of this run, the clusters that could play the further episodes may be gone.
      if (adviceOnHalves(facts) !== undefined) this.agenda?.aimAtHalves();
    }
    const hasTime = ended === 0 ? time.leftMs > 0 : time.allows('episode', 'ending');
    if (ended >= (this.#reuses ? sequenceMax : 1) || (time.isLimited && !hasTime)) return undefined;
    const episode = this.agenda?.next(hasTime, { voters: plan.voters.length, spares });
    if (episode !== undefined) booking.episodes.push(episode);
    return episode;
  }
}

function phaseMs(history: readonly HistoryEvent[], phase: string): number | undefined {
  const event = history.find(({ f, value }) => f === 'phase' && value === phase);
  return event && event.time / 1e6;
}
