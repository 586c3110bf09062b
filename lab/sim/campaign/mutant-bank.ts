/**
 * Every mutant against one seed after another, until a run fails: whether the simulator catches it, and how
 * soon.
 */
import type { FirstFinding } from '../sim-run.ts';
import { outOfReach } from './out-of-reach.ts';
import { hasFailed, inSeeds, mutantsOf, sayOf, Workers, type ManyRuns, type ResultFile } from './workers.ts';

/** The runs of one node until the first that failed. */
interface Search {
  /** Null if no run failed. */
  readonly caught: (FirstFinding & { readonly seed: number }) | null;
  /** Runs that were made. */
  readonly runs: number;
}

/** The content of `store/sim-mutants.json`. */
export interface MutantBank {
  readonly mutants: readonly (Search & { readonly mutant: string })[];
  /** The core without a broken rule, in as many seeds as the latest catch needed: no run of it may fail. */
  readonly reference: Search | null;
}

/** The number of runs that show that a mutant out of reach still is. */
const vainSeeds = 200;

export async function runMutantBank(runs: ManyRuns, file: ResultFile<MutantBank>): Promise<MutantBank> {
  await using workers = new Workers(runs);
  let bank = file.earlier;
  for (const { name } of mutantsOf(runs)) {
    if (runs.signal.aborted) return bank;
    const seedsMax = outOfReach[name] === undefined ? runs.seeds : Math.min(runs.seeds, vainSeeds);
    const earlier = bank.mutants.find(({ mutant }) => mutant === name);
    if (earlier !== undefined && (earlier.caught !== null || earlier.runs >= seedsMax)) continue;
    const search = await firstFailure(workers, seedsMax, name);
    const { caught } = search;
    sayOf(
      runs,
      name,
      caught ? `seed ${caught.seed}, ${caught.property}` : `not caught in ${search.runs} runs`,
    );
    const others = bank.mutants.filter((one) => one !== earlier);
    bank = { ...bank, mutants: [...others, { mutant: name, ...search }] };
    await file.keep(bank);
  }
  const seeds = Math.max(0, ...bank.mutants.map(({ caught }) => caught?.seed ?? 0));
  if (seeds > (bank.reference?.runs ?? 0) && !runs.signal.aborted) {
    bank = { ...bank, reference: await firstFailure(workers, seeds, undefined) };
    await file.keep(bank);
  }
  return bank;
}

/** The lowest seed that fails: no seed is begun after a lower one failed. */
async function firstFailure(workers: Workers, seeds: number, mutant: string | undefined): Promise<Search> {
  const runs = await workers.run(inSeeds({ seed: 1, mutant }, seeds), hasFailed);
  const [first] = runs.filter(hasFailed).sort((a, b) => a.seed - b.seed);
  return {
    caught: first?.finding === undefined ? null : { seed: first.seed, ...first.finding },
    runs: runs.length,
  };
}
