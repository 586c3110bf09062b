/**
 * Runs each mutant with consecutive seeds until a run fails, to measure whether and how soon the simulator
 * catches it.
 */
import type { FirstFinding } from '../../sim/sim-run.ts';
import { outOfReach } from './out-of-reach.ts';
import {
  hasFailed,
  withConsecutiveSeeds,
  mutantsOf,
  logMutantResult,
  Workers,
  type CampaignOptions,
  type ResultFile,
} from '../../sim/campaign/workers.ts';

/** The result of running a mutant, or the reference node, with one seed after another until a run fails. */
interface Search {
  /** Null if no run failed. */
  readonly caught: (FirstFinding & { readonly seed: number }) | null;
  /** Number of completed runs. */
  readonly runs: number;
}

/** The content of `store/sim-mutants.json`. */
export interface MutantBank {
  readonly mutants: readonly (Search & { readonly mutant: string })[];
  /**
   * The control experiment: runs of the correct reference node, none of which should fail. They use every
   * seed up to the highest seed that was needed to catch a mutant.
   */
  readonly reference: Search | null;
}

/**
 * Mutants listed in `outOfReach` are not expected to be caught, so at most this many seeds are tried for each
 * of them.
 */
const outOfReachSeedsMax = 200;

export async function runMutantBank(
  runs: CampaignOptions,
  file: ResultFile<MutantBank>,
): Promise<MutantBank> {
  await using workers = new Workers(runs);
  let bank = file.earlier;
  for (const { name } of mutantsOf(runs)) {
    if (runs.signal.aborted) return bank;
    const seedsMax = outOfReach[name] === undefined ? runs.seeds : Math.min(runs.seeds, outOfReachSeedsMax);
    const earlier = bank.mutants.find(({ mutant }) => mutant === name);
    if (earlier !== undefined && (earlier.caught !== null || earlier.runs >= seedsMax)) continue;
    const search = await firstFailure(workers, seedsMax, name);
    const { caught } = search;
    logMutantResult(
      runs,
      name,
      caught ? `seed ${caught.seed}, ${caught.property}` : `not caught in ${search.runs} runs`,
    );
    const others = bank.mutants.filter((result) => result !== earlier);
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

/** Finds the lowest failing seed. No new seed is started after a run has failed. */
async function firstFailure(workers: Workers, seeds: number, mutant: string | undefined): Promise<Search> {
  const runs = await workers.run(withConsecutiveSeeds({ seed: 1, mutant }, seeds), hasFailed);
  const [first] = runs.filter(hasFailed).sort((a, b) => a.seed - b.seed);
  return {
    caught: first?.finding === undefined ? null : { seed: first.seed, ...first.finding },
    runs: runs.length,
  };
}
