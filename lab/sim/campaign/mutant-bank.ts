/**
 * Every mutant against one seed after another, until a run fails: whether the simulator catches it, and how
 * soon.
 */
import type { Finding } from '../sim-run.ts';
import { outOfReach } from './out-of-reach.ts';
import { hasFailed, inSeeds, Workers, type ManyRuns } from './workers.ts';

/** The first of some runs that failed. */
export interface Caught extends Finding {
  readonly seed: number;
}

export interface MutantCatch {
  readonly mutant: string;
  /** Null if no run failed. */
  readonly caught: Caught | null;
  /** Runs that were made. */
  readonly runs: number;
}

/** The content of `store/sim-mutants.json`. */
export interface MutantBank {
  readonly mutants: readonly MutantCatch[];
  /** The core without a broken rule, in as many seeds as the latest catch needed: no run of it may fail. */
  readonly reference: Omit<MutantCatch, 'mutant'> | null;
}

export interface MutantBankOptions extends ManyRuns {
  readonly seedsMax: number;
  readonly mutants: readonly string[];
  /** Results that are known already; their mutants are not run again. */
  readonly known: MutantBank;
  /** Called with all there is after each mutant, and at the end. */
  readonly onProgress: (bank: MutantBank, latest: MutantCatch | null) => Promise<void>;
}

/** The number of runs that show that a mutant out of reach still is. */
const vainSeeds = 200;

export const emptyBank: MutantBank = { mutants: [], reference: null };

export async function runMutantBank(options: MutantBankOptions): Promise<MutantBank> {
  const { mutants, known, signal, onProgress } = options;
  await using workers = new Workers(options);
  let bank = known;
  for (const name of mutants) {
    if (signal.aborted) return bank;
    const seedsMax =
      outOfReach[name] === undefined ? options.seedsMax : Math.min(options.seedsMax, vainSeeds);
    const isKnown = known.mutants.some(
      ({ mutant, caught, runs }) => mutant === name && (caught !== null || runs >= seedsMax),
    );
    if (isKnown) continue;
    const latest = { mutant: name, ...(await firstFailure(workers, seedsMax, name)) };
    const others = bank.mutants.filter(({ mutant }) => mutant !== name);
    bank = { ...bank, mutants: [...others, latest] };
    await onProgress(bank, latest);
  }
  const seeds = Math.max(0, ...bank.mutants.map(({ caught }) => caught?.seed ?? 0));
  if (seeds > (bank.reference?.runs ?? 0) && !signal.aborted) {
    bank = { ...bank, reference: await firstFailure(workers, seeds, undefined) };
    await onProgress(bank, null);
  }
  return bank;
}

/** The lowest seed that fails: no seed is begun after a lower one failed. */
async function firstFailure(
  workers: Workers,
  seeds: number,
  mutant: string | undefined,
): Promise<Omit<MutantCatch, 'mutant'>> {
  const runs = await workers.run(inSeeds({ seed: 1, mutant }, seeds), hasFailed);
  const [first] = runs.filter(hasFailed).sort((a, b) => a.seed - b.seed);
  return {
    caught: first?.finding === undefined ? null : { seed: first.seed, ...first.finding },
    runs: runs.length,
  };
}
