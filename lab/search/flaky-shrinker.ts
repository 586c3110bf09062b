/**
 * Shrinks a candidate that fails only in some of its runs, with few runs, and many of them at once. Delta debugging
 * would take each pass for proof that a part is needed. Here a pass only raises the risk of the edits that were tried,
 * as in probabilistic delta debugging, and the best candidate runs again and again, so that a lucky one gives way.
 */
import type { Random } from '@raft-lab/workloads';
import { searchLoop, whileAvailable, type Lanes } from './search-loop.ts';

/** Whether a run had the wanted failure, another one, or none. */
export type TrialOutcome = 'same' | 'other' | 'none';

export interface Simplification {
  /** Is the same in every candidate that allows this edit. */
  readonly name: string;
  /** The chance that the failure does not survive the edit, before any run has tried that. */
  readonly risk: number;
}

/** How often a candidate has failed again. The first failure does not count, because it was selected for that. */
export interface Repeats {
  readonly repeats: number;
  /** Includes the runs that were cancelled, which might have passed. */
  readonly attempts: number;
}

export interface FlakyProblem<Candidate, Edit extends Simplification> {
  keyOf(candidate: Candidate): string;
  sizeOf(candidate: Candidate): number;
  /** Returns the candidates that a failed run of this one suggests, the most promising first. */
  guessesFrom(candidate: Candidate): readonly Candidate[];
  editsOf(candidate: Candidate): readonly Edit[];
  edited(candidate: Candidate, edits: readonly Edit[]): Candidate;
  /** Whether the candidate fails often enough to be kept. */
  isReliable(candidate: Candidate, seen: Repeats): boolean;
  /** Resolves with undefined if the run says nothing, and promptly once `cancelled` is aborted. */
  run(candidate: Candidate, cancelled: AbortSignal): Promise<TrialOutcome | undefined>;
}

export interface FlakyOptions {
  readonly lanes: Lanes;
  readonly random: Random;
  /** Cancels all runs. */
  readonly signal: AbortSignal;
  /** While this holds, only the best candidate runs, to confirm it before the time is up. */
  readonly isLate: () => boolean;
}

export interface Tested<Candidate> extends Repeats {
  readonly candidate: Candidate;
  /** The runs that have ended. */
  readonly runs: number;
  readonly failures: number;
  /** Whether all its edits were tried, and are likely to lose the failure. */
  readonly isMinimal: boolean;
}

/** A candidate is known well enough when it has failed again this often. */
const repeatsWanted = 4;
/** Among many candidates, one that hardly ever fails may still do so twice, but seldom three times. */
const repeatsTrusted = 2;
/** The assumed chance of a failure for the first candidate, and the least one for a guess. */
const assumedChance = { first: 0.3, guess: 0.5 };
/** The assumed chance counts as this many runs. */
const assumedRuns = 6;
/** A candidate that fails half as often must be a sixth smaller. */
const chanceExponent = 0.25;
/** One run in this many goes to the best candidate, and to its edits while guesses are waiting. */
const periods = { rerun: 6, edit: 3 };
/** A guess is given up after this many times the runs that the best candidate needs for one failure. */
const guessRunsFactor = 1.2;
/** Edits are combined while the failure has this chance to survive them all. One run then removes the most. */
const survivalMin = 0.25;
/** An edit with this risk is not tried any more. */
const riskMax = 0.8;
/** Scales the risk of an edit that the failure has survived, perhaps by luck. */
const riskAfterFailure = 0.25;
/** Bound the attempts to find a new combination of edits, and the runs of a failure that hardly ever repeats. */
const limits = { draws: 8, runsOfGuess: 30, runsOfOne: 60, runs: 2_000 };

/** The chances that a run has the wanted failure, and that it has another. */
interface Chances {
  readonly same: number;
  readonly other: number;
}

/** A candidate, and what its runs have shown. */
class Entry<Candidate, Edit> implements Repeats {
  started = 0;
  runs = 0;
  failures = 0;
  otherFailures = 0;
  /** The edits that made it from the best candidate. */
  edits: readonly Edit[] = [];
  readonly running = new Set<AbortController>();
  readonly candidate: Candidate;
  readonly size: number;
  readonly assumed: Chances;

  constructor(candidate: Candidate, size: number, assumed: Chances) {
    this.candidate = candidate;
    this.size = size;
    this.assumed = assumed;
  }

  get repeats(): number {
    return Math.max(0, this.failures - 1);
  }

  get attempts(): number {
    return this.started - Math.sign(this.failures);
  }

  get likely(): Chances {
    const runs = this.runs - Math.sign(this.failures) + assumedRuns;
    return {
      same: (this.repeats + assumedRuns * this.assumed.same) / runs,
      other: (this.otherFailures + assumedRuns * this.assumed.other) / runs,
    };
  }

  /** A run that was cancelled might have passed. */
  get provenChance(): number {
    return this.repeats / (this.started + 1);
  }

  /** Lower is better. More copies make up for a rare failure, but not for another that ends a replay first. */
  costAt(chance: number): number {
    const { same, other } = this.likely;
    return (this.size * (1 + other / same) ** 2) / chance ** chanceExponent;
  }

  get cost(): number {
    return this.costAt(this.likely.same);
  }
}

export class FlakyShrinker<Candidate, Edit extends Simplification> {
  readonly #problem: FlakyProblem<Candidate, Edit>;
  readonly #options: FlakyOptions;
  readonly #entries = new Map<string, Entry<Candidate, Edit>>();
  readonly #guesses = new Map<Entry<Candidate, Edit>, readonly Entry<Candidate, Edit>[]>();
  readonly #risks = new Map<string, number>();
  /** The cheapest candidate that has failed. All new ones are derived from it. */
  #best: Entry<Candidate, Edit>;
  readonly #first: Entry<Candidate, Edit>;
  #started = 0;

  /** @param first has failed in one run */
  constructor(first: Candidate, problem: FlakyProblem<Candidate, Edit>, options: FlakyOptions) {
    this.#problem = problem;
    this.#options = options;
    this.#first = Object.assign(this.#entryOf(first, { same: assumedChance.first, other: 0 }), {
      started: 1,
      runs: 1,
      failures: 1,
    });
    this.#best = this.#first;
  }

  async shrink(): Promise<Tested<Candidate>> {
    const { lanes, signal } = this.#options;
    const entries = whileAvailable(() => this.#next());
    const runs = searchLoop(entries, (entry) => this.#run(entry), { lanes, signal, order: 'completion' });
    for await (const _ of runs) this.#cancelHopeless();
    const chosen = this.#choose();
    const { candidate, failures, repeats, attempts } = chosen;
    const isMinimal = this.#openEdits(chosen).length === 0;
    return { candidate, runs: chosen.runs, failures, repeats, attempts, isMinimal };
  }

  /** Returns the best reliable candidate. Without one, the first stays, unless it has failed less often than another. */
  #choose(): Entry<Candidate, Edit> {
    const trust = ({ repeats }: Entry<Candidate, Edit>): number => Math.min(repeats, repeatsTrusted);
    const cost = (entry: Entry<Candidate, Edit>): number => entry.costAt(entry.provenChance || 1);
    const ranked = this.#failed.toSorted((a, b) => trust(b) - trust(a) || cost(a) - cost(b));
    // Unlike the others, the first gets the benefit of the doubt: its own failure counts.
    const firstChance = this.#first.failures / this.#first.runs;
    return (
      ranked.find((entry) => this.#problem.isReliable(entry.candidate, entry)) ??
      ranked.find(({ provenChance }) => provenChance > firstChance) ??
      this.#first
    );
  }

  get #failed(): Entry<Candidate, Edit>[] {
    return [...this.#entries.values()].filter(({ failures }) => failures > 0);
  }

  /** Shares the runs between the best candidate, its guesses and its edits. */
  #next(): Entry<Candidate, Edit> | undefined {
    if (this.#started >= limits.runs) return undefined;
    if (this.#options.isLate()) return this.#confirmation();
    const prefersEdit = this.#started % periods.edit === 0 && this.#isPromising;
    const next = (prefersEdit ? this.#edit() : undefined) ?? this.#guess() ?? this.#edit();
    if (next === undefined) return this.#confirmation();
    // Without further runs, a candidate that was lucky would keep out all smaller ones.
    const { running, likely } = this.#best;
    return this.#started % periods.rerun === 1 && running.size * likely.same < 1 ? this.#best : next;
  }

  /** Whether the best candidate has failed in a run of its own. Until then, its edits are unlikely to. */
  get #isPromising(): boolean {
    return this.#failed.length > 1 || this.#best.repeats > 0;
  }

  #confirmation(): Entry<Candidate, Edit> | undefined {
    const { repeats, running, likely, started } = this.#best;
    const isWanted = repeats + running.size * likely.same < repeatsWanted && started < limits.runsOfOne;
    return isWanted ? this.#best : undefined;
  }

  /** The guesses from earlier candidates stay, because the best may turn out to fail too seldom. */
  #guess(): Entry<Candidate, Edit> | undefined {
    const best = this.#best;
    if (!this.#guesses.has(best)) {
      const assumed = { ...best.likely, same: Math.max(assumedChance.guess, best.likely.same) };
      const own = this.#problem.guessesFrom(best.candidate).map((guess) => this.#entryOf(guess, assumed));
      this.#guesses.set(best, own);
    }
    const runsMax = Math.min(limits.runsOfGuess, Math.round(guessRunsFactor / best.likely.same));
    const open = [...this.#guesses.values()]
      .flat()
      .filter(({ failures, started, cost }) => failures === 0 && started < runsMax && cost < best.cost);
    // A small guess is quick and gains most, but is less often right.
    const turnOf = ({ started, size }: Entry<Candidate, Edit>): number => (started + 1) * Math.sqrt(size);
    return open.toSorted((a, b) => turnOf(a) - turnOf(b))[0];
  }

  #edit(): Entry<Candidate, Edit> | undefined {
    const best = this.#best;
    for (let draw = 0; draw < limits.draws; draw += 1) {
      const edits = this.#drawEdits();
      if (edits.length === 0) return undefined;
      const entry = this.#entryOf(this.#problem.edited(best.candidate, edits), best.likely);
      const isUseless = entry.failures > 0 || entry.size >= best.size || entry.started >= limits.runsOfOne;
      if (isUseless) this.#blame(edits, 1);
      else if (entry.running.size * best.likely.same < 0.5) return Object.assign(entry, { edits });
    }
    return undefined;
  }

  /** Prefers the safe edits, but by chance, so that the runs at one time differ. */
  #drawEdits(): Edit[] {
    const ranked = this.#openEdits(this.#best)
      .map((edit) => ({ edit, rank: this.#riskOf(edit) * this.#options.random.int(1, 100) }))
      .toSorted((a, b) => a.rank - b.rank);
    const edits: Edit[] = [];
    for (const { edit } of ranked) {
      if (edits.length > 0 && this.#survival([...edits, edit]) < survivalMin) break;
      edits.push(edit);
    }
    return edits;
  }

  #openEdits({ candidate }: Entry<Candidate, Edit>): Edit[] {
    return this.#problem.editsOf(candidate).filter((edit) => this.#riskOf(edit) < riskMax);
  }

  async #run(entry: Entry<Candidate, Edit>): Promise<void> {
    const cancel = new AbortController();
    const cancelled = AbortSignal.any([cancel.signal, this.#options.signal]);
    this.#started += 1;
    entry.started += 1;
    entry.running.add(cancel);
    const outcome = await this.#problem.run(entry.candidate, cancelled);
    entry.running.delete(cancel);
    if (cancelled.aborted) return;
    entry.runs += Number(outcome !== undefined);
    entry.failures += Number(outcome === 'same');
    entry.otherFailures += Number(outcome === 'other');
    const chance = Math.min(entry.assumed.same, this.#best.likely.same);
    if (outcome !== 'same') this.#blame(entry.edits, chance);
    else for (const edit of entry.edits) this.#risks.set(edit.name, riskAfterFailure * this.#riskOf(edit));
    this.#best = this.#failed.reduce((best, each) => (each.cost < best.cost ? each : best));
  }

  /**
   * Applies Bayes' rule to a run without the failure.
   * @param chance that of a failure if it has survived the edits
   */
  #blame(edits: readonly Edit[], chance: number): void {
    const passChance = 1 - chance * this.#survival(edits);
    for (const edit of edits) this.#risks.set(edit.name, this.#riskOf(edit) / passChance);
  }

  /** Frees the lanes of the candidates that would not be better than the best even if they always failed. */
  #cancelHopeless(): void {
    for (const { size, running } of this.#entries.values())
      if (size > this.#best.cost) for (const run of running) run.abort();
  }

  #survival(edits: readonly Edit[]): number {
    return edits.reduce((product, edit) => product * (1 - this.#riskOf(edit)), 1);
  }

  #riskOf({ name, risk }: Edit): number {
    return this.#risks.get(name) ?? risk;
  }

  #entryOf(candidate: Candidate, assumed: Chances): Entry<Candidate, Edit> {
    const key = this.#problem.keyOf(candidate);
    const entry = this.#entries.get(key) ?? new Entry(candidate, this.#problem.sizeOf(candidate), assumed);
    this.#entries.set(key, entry);
    return entry;
  }
}
