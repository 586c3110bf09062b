/** Reads the seeds that `make sim-mutants` has recorded, and reruns their simulations. */
import { readFileSync } from 'node:fs';
import { mutantNamed } from '../../../lab/support/mutants.ts';
import type { CatchingSeeds } from '../../../bench/mutants/mutant-table.ts';
import { outOfReach } from '../../../bench/mutants/out-of-reach.ts';
import { simDefaults } from '../../../lab/sim/sim-plan.ts';
import { simulate } from '../../../lab/sim/sim-run.ts';

const file = new URL('../../../bench/results/mutants.json', import.meta.url);
const recorded = Object.entries(JSON.parse(readFileSync(file, 'utf8')) as CatchingSeeds);

export interface Catch {
  readonly mutant: string;
  readonly property: string;
  readonly seed: number;
}

export const rows = recorded.flatMap(([mutant, caught]): Catch[] =>
  caught === null ? [] : [{ mutant, ...caught }],
);
export const misses = recorded.flatMap(([mutant, caught]) => (caught === null ? [mutant] : []));

/**
 * The mutants that the simulator must still catch when the tests rerun it. This excludes mutants that it
 * catches in only a few runs per thousand.
 */
export const findable = rows.filter(({ mutant }) => outOfReach[mutant] === undefined);

/**
 * How many seeds to try, starting with the seed that bench/results/mutants.md lists. That seed alone is not enough,
 * because any new use of the random number generator changes the run that each seed produces.
 */
export const seedsMax = 200;

/**
 * Returns the name of the check that catches the mutant, or undefined if none of the tried seeds catches it.
 * If a mutant is no longer caught, run `make sim-mutants`, which tries more seeds and regenerates
 * bench/results/mutants.md.
 */
export async function checkThatCatches({ mutant, seed }: Catch): Promise<string | undefined> {
  for (let next = seed; next < seed + seedsMax; next += 1) {
    const { finding, verdict } = await simulate({ ...simDefaults, seed: next }, mutantNamed(mutant));
    if (verdict === 'fail') return finding?.property;
  }
  return undefined;
}
