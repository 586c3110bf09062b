/**
 * Decides which episode a cluster plays next, and whether a search has done its work: first the core of handwritten
 * scenarios, then episodes that aim at missing coverage, and then random ones and neighbours. An episode counts only
 * once the run of its cluster is decided.
 */
import { forkSeed } from '@raft-lab/workloads';
import type { ScenarioOutcome } from '../../check/facts/scenarios.ts';
import {
  coreOf,
  failoverPlan,
  planWithFault,
  splitsOf,
  type CoreScenario,
} from '../../formats/plan/generate/core-plans.ts';
import { seedMax } from '../../support/seed-max.ts';
import type { Plan } from '../../formats/plan/plan.ts';
import type { Skip } from '../../support/check-outcome.ts';
import { sumCounts } from '../../support/sum-counts.ts';
import type { ClusterPlans } from './cluster-plans.ts';
import { RareStates } from './rare-states.ts';
import { aimsOf, kindOfNeed, neededCoverage, type Coverage } from './search-coverage.ts';

export interface AgendaItem {
  readonly plan: Plan;
  /** Set if it plays a scenario of the core. */
  readonly core?: CoreScenario;
  /** The requirements of the coverage that it may meet. */
  readonly aims: readonly string[];
  /** Whether the search waits for it, however long that takes. */
  readonly isRequired: boolean;
}

/** The episodes of one cluster whose run is not decided yet. */
export interface Booking {
  readonly voters: number;
  readonly episodes: AgendaItem[];
  /** The coverage so far, and how many of the episodes that includes. */
  seen: { readonly counts: Coverage; readonly episodes: number };
}

/** What a cluster that has already formed can play. */
export interface Fit {
  readonly voters: number;
  readonly spares: number;
}

type Outcome = Pick<ScenarioOutcome, 'outcome' | 'reason'>;

export interface DecidedRun {
  /** Of each episode of the booking. */
  readonly outcomes: readonly Outcome[];
  readonly counts: Coverage;
  readonly whyUnmeetable: (need: string) => Skip | undefined;
}

export interface SearchGoal {
  readonly firstSeed: number;
  readonly hasCore: boolean;
  /** The most random episodes. */
  readonly seeds?: number | undefined;
}

/** How often a scenario runs until a run is decided, and how many episodes aim at one requirement. */
const attemptsMax = 3;
/** The fewest random episodes after the core. */
const episodesMin = 10;
/** Bounds the search for a random episode that fits a cluster. */
const drawsMax = 50;
/** After this many random episodes, one varies an episode that has reached a rare state. */
const episodesPerNeighbour = 5;

export class Agenda {
  /** Grows once, if the node commits on half of its voters. */
  core: readonly CoreScenario[];
  /** The outcome of each scenario of the core whose run was decided. */
  readonly outcomes = new Map<string, Outcome>();
  /** Why each of these scenarios has used up its attempts. */
  readonly abandoned = new Map<string, string>();
  /** The requirements that the node or the machine cannot meet. */
  readonly unmeetable = new Map<string, Skip>();
  /** The sizes of which no cluster forms. */
  readonly unfitSizes = new Set<number>();
  readonly rareStates = new RareStates();
  /** The other episodes whose run was decided. */
  episodes = 0;
  readonly #plans: ClusterPlans;
  readonly #goal: SearchGoal;
  readonly #needed: Coverage;
  readonly #bookings = new Set<Booking>();
  /** By the name of a scenario or a requirement. */
  readonly #attempts = new Map<string, number>();
  #pending: AgendaItem[];
  #counts: Coverage = {};
  #generated = 0;
  #neighbours = 0;
  #forks = 0;
  #lostEpisodes = 0;
  #hasSplits = false;

  constructor(plans: ClusterPlans, goal: SearchGoal) {
    this.#plans = plans;
    this.#goal = goal;
    this.core = goal.hasCore ? [...plans.aimed, ...coreOf(plans.limits)] : [];
    this.#needed = goal.hasCore ? neededCoverage(plans) : {};
    this.#pending = this.core.map((core) => this.#episodeOf(core));
  }

  /** The requirements that the decided runs have not met. */
  get lacking(): string[] {
    return this.#lacking(this.#counts);
  }

  /** The requirements that have not been met, and cannot be. */
  get skipped(): [need: string, skip: Skip][] {
    return [...this.unmeetable].filter(([need]) => (this.#counts[need] ?? 0) < (this.#needed[need] ?? 0));
  }

  get isComplete(): boolean {
    return (
      this.outcomes.size === this.core.length &&
      this.lacking.length === 0 &&
      this.episodes >= this.#episodesMin
    );
  }

  /** How many required episodes no cluster has taken yet. */
  get owed(): number {
    return this.#pending.length + Math.max(this.#owedEpisodes, this.#unaimed.length > 0 ? 1 : 0);
  }

  /** How many scenarios and other episodes have begun. */
  get begun(): { readonly scenarios: number; readonly others: number } {
    const others = this.episodes + this.#booked.filter(({ core }) => core === undefined).length;
    return { scenarios: this.core.length - this.#pending.length, others };
  }

  /** Whether the search has no reason left to wait, because its work is done or cannot be. */
  get isSettled(): boolean {
    return this.isComplete || (this.owed === 0 && !this.#booked.some(({ isRequired }) => isRequired));
  }

  /** Whether a scenario waits for a size that no cluster has. */
  get needsOtherSize(): boolean {
    return this.#pending.some((episode) => !this.#hasClusterFor(episode));
  }

  book(voters: number): Booking {
    const booking = { voters, episodes: [], seen: { counts: {}, episodes: 0 } };
    this.#bookings.add(booking);
    return booking;
  }

  /**
   * Returns the next episode, which the caller must add to a booking.
   * @param hasSpareTime whether an episode may begin that is not required
   * @param fit undefined for a new cluster
   */
  next(hasSpareTime: boolean, fit?: Fit): AgendaItem | undefined {
    const fits = ({ voters, nodes }: Plan): boolean =>
      fit === undefined
        ? !this.unfitSizes.has(voters.length)
        : voters.length === fit.voters && nodes.length - voters.length <= fit.spares;
    if (this.#pending.length > 0) {
      // Prefer a scenario that fits no other cluster. Otherwise the last cluster would have to start for it.
      const ofOtherSize = fit === undefined && this.#bookings.size > 1;
      const episode =
        this.#pending.find((each) => ofOtherSize && !this.#hasClusterFor(each)) ??
        this.#pending.find(({ plan }) => fits(plan));
      this.#pending = this.#pending.filter((each) => each !== episode);
      // A cluster that fits none of them makes room for one that does.
      return episode;
    }
    for (const need of this.#unaimed) {
      const plan = this.#planFor(need, fit?.voters ?? this.#plans.voters);
      if (plan !== undefined && !fits(plan)) continue;
      this.#attempt(need);
      if (plan !== undefined) return { plan, aims: [need, ...aimsOf(plan)], isRequired: true };
    }
    const isRequired = this.#owedEpisodes > 0;
    if (!isRequired && !hasSpareTime) return undefined;
    const { firstSeed, hasCore, seeds = Infinity } = this.#goal;
    if (hasCore && !isRequired && this.#generated >= episodesPerNeighbour * (this.#neighbours + 1)) {
      this.#neighbours += 1;
      const rare = this.rareStates.take(fits);
      const plan = rare && this.#plans.neighbourOf(rare, this.#forkSeed());
      if (plan !== undefined && fits(plan)) return { plan, aims: [], isRequired };
    }
    for (let left = drawsMax; left > 0 && this.#generated < seeds; left -= 1) {
      const plan = this.#plans.planOf((firstSeed + this.#generated++) % (seedMax + 1), fit?.voters);
      if (fits(plan)) return { plan, aims: [], isRequired };
    }
    return undefined;
  }

  /** Counts the episodes of a run that was decided. */
  accept(booking: Booking, { outcomes, counts, whyUnmeetable }: DecidedRun): void {
    this.#bookings.delete(booking);
    this.#counts = sumCounts([this.#counts, counts]);
    for (const [at, { core, aims }] of booking.episodes.entries()) {
      const outcome = outcomes[at];
      if (outcome === undefined) this.#repeat(core, 'its cluster ended first');
      else if (core !== undefined) this.outcomes.set(core.name, outcome);
      else if (outcome.outcome !== 'skipped') this.episodes += 1;
      else this.#lostEpisodes += 1;
      for (const need of aims.filter((each) => each in this.#needed && (counts[each] ?? 0) === 0)) {
        const skip = whyUnmeetable(need);
        if (skip !== undefined) this.unmeetable.set(need, skip);
      }
    }
  }

  /**
   * Returns the scenarios of a run that proved nothing to the agenda.
   * @param doubt undefined if the lab has cancelled the run, which then costs no attempt
   */
  reject(booking: Booking, doubt?: string): void {
    this.#bookings.delete(booking);
    for (const { core } of booking.episodes.toReversed()) this.#repeat(core, doubt);
  }

  /**
   * Gives up the latest episode of a run that the lab has ended in a long wait, and returns the earlier ones to the agenda.
   * @param isSuspect whether the nodes may have stalled. The scenario must then get a verdict from another run.
   */
  abandon(booking: Booking, reason: string, isSuspect: boolean): void {
    const core = booking.episodes.pop()?.core;
    if (core === undefined || isSuspect) this.#repeat(core, reason);
    else this.outcomes.set(core.name, { outcome: 'missed', reason });
    this.reject(booking);
  }

  /** Counts the episodes of a run that has failed, so that a search for further failures does not repeat them. */
  fail(booking: Booking): void {
    const outcomes = booking.episodes.map(() => ({ outcome: 'unfinished' }) as const);
    this.accept(booking, { outcomes, counts: {}, whyUnmeetable: () => undefined });
  }

  /** Adds the episodes in which a commit on half of the voters could be lost. They come next. */
  aimAtHalves(): void {
    if (this.#hasSplits || !this.#goal.hasCore) return;
    this.#hasSplits = true;
    const splits = splitsOf(this.#plans.limits, this.#plans.voters);
    this.core = [...this.core, ...splits];
    this.#pending.unshift(...splits.map((split) => this.#episodeOf(split)));
    for (const size of this.unfitSizes) this.dropSize(size);
  }

  /** Leaves out all episodes with this many voters. */
  dropSize(voters: number): void {
    this.unfitSizes.add(voters);
    for (const { core, plan } of this.#pending)
      if (core !== undefined && plan.voters.length === voters)
        this.outcomes.set(core.name, { outcome: 'skipped', reason: `no cluster of size ${voters} formed` });
    this.#pending = this.#pending.filter(({ plan }) => plan.voters.length !== voters);
  }

  #repeat(core: CoreScenario | undefined, doubt: string | undefined): void {
    if (core === undefined) this.#lostEpisodes += Number(doubt !== undefined);
    // Once the search cannot pass, a second attempt is not worth the wait.
    else if (doubt !== undefined && (this.#attempt(core.name) >= attemptsMax || this.abandoned.size > 0))
      this.abandoned.set(core.name, doubt);
    else this.#pending.unshift(this.#episodeOf(core));
  }

  #attempt(name: string): number {
    const attempts = (this.#attempts.get(name) ?? 0) + 1;
    this.#attempts.set(name, attempts);
    return attempts;
  }

  #episodeOf(core: CoreScenario): AgendaItem {
    const plan = core.planOf(this.#forkSeed());
    return { plan, core, aims: aimsOf(plan), isRequired: true };
  }

  #planFor(need: string, voters: number): Plan | undefined {
    const [{ limits }, kind, seed] = [this.#plans, kindOfNeed(need), this.#forkSeed()];
    if (need === 'elections') return failoverPlan(limits, Math.max(voters, this.#plans.voters), seed);
    if (need === 'operations-ok') return this.#plans.planOf(seed, voters);
    const generated = kind && planWithFault(kind, limits, Math.max(voters, this.#plans.voters), seed);
    if (generated !== undefined) return generated;
    const aiming = this.core.map(({ planOf }) => planOf(seed)).filter((plan) => aimsOf(plan).includes(need));
    return aiming[(this.#attempts.get(need) ?? 0) % aiming.length];
  }

  /** The random episodes keep the consecutive seeds, so that `--seed` can name one. */
  #forkSeed(): number {
    return forkSeed(this.#goal.firstSeed, `required ${this.#forks++}`);
  }

  #lacking(counts: Coverage): string[] {
    return Object.entries(this.#needed).flatMap(([need, atLeast]) =>
      (counts[need] ?? 0) >= atLeast || this.unmeetable.has(need) ? [] : need,
    );
  }

  #hasClusterFor({ plan }: AgendaItem): boolean {
    return [...this.#bookings].some(({ voters }) => voters === plan.voters.length);
  }

  /** The requirements that no run has met so far, and that no running episode aims at. */
  get #unaimed(): string[] {
    const bookings = [...this.#bookings];
    const running = bookings.flatMap(({ episodes, seen }) => episodes.slice(seen.episodes));
    return this.#lacking(sumCounts([this.#counts, ...bookings.map(({ seen }) => seen.counts)])).filter(
      (need) =>
        (this.#attempts.get(need) ?? 0) < attemptsMax && !running.some(({ aims }) => aims.includes(need)),
    );
  }

  get #booked(): AgendaItem[] {
    return [...this.#bookings].flatMap(({ episodes }) => episodes);
  }

  get #episodesMin(): number {
    return this.#goal.hasCore ? episodesMin : 1;
  }

  get #owedEpisodes(): number {
    if (
      this.#lostEpisodes >= attemptsMax * this.#episodesMin ||
      this.#generated >= (this.#goal.seeds ?? Infinity)
    )
      return 0;
    const booked = this.#booked.filter(({ core, isRequired }) => core === undefined && isRequired).length;
    return Math.max(0, this.#episodesMin - this.episodes - booked);
  }
}
