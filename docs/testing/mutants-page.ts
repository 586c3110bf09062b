/** Parses the rows of `docs/mutants.md`, and reruns their simulations. */
import { readFileSync } from 'node:fs';
import { mutantNamed } from '../../lab/support/mutants.ts';
import { outOfReach } from '../../lab/sim/campaign/out-of-reach.ts';
import { simDefaults } from '../../lab/sim/sim-plan.ts';
import { simulate } from '../../lab/sim/sim-run.ts';

const page = readFileSync(new URL('../mutants.md', import.meta.url), 'utf8');
const [caught = '', missed = ''] = page.split('\n## ');

export interface Catch {
  readonly mutant: string;
  readonly property: string;
  readonly seed: number;
  /** Virtual time until the mutant was detected. */
  readonly seconds: number;
}

export const rows = [
  ...caught.matchAll(/^\| `([\w-]+)` .*\| ([\w-]+) +\| \[(\d+)\]\(\S+\) +\| ([\d.]+) +\|$/gm),
].map(([, mutant = '', property = '', seed = '', seconds = '']): Catch => ({
  ...{ mutant, property },
  ...{ seed: Number(seed), seconds: Number(seconds) },
}));
export const misses = [...missed.matchAll(/^\| `([\w-]+)` /gm)].map(([, mutant = '']) => mutant);

/** The mutants that the tests must detect again. Excludes those that only a few runs in a thousand detect. */
export const findable = rows.filter(({ mutant }) => outOfReach[mutant] === undefined);

/**
 * How many seeds to try, starting with the seed on the page. One seed is not enough, because any added use of
 * the random number generator changes the simulation for every seed.
 */
export const seedsMax = 200;

/**
 * Returns the first property that detects the mutant, or undefined if no seed detects it. In that case, run
 * `make sim-mutants`, which tries more seeds and regenerates the page.
 */
export async function finderOf({ mutant, seed }: Catch): Promise<string | undefined> {
  for (let next = seed; next < seed + seedsMax; next += 1) {
    const { finding, verdict } = await simulate({ ...simDefaults, seed: next }, mutantNamed(mutant));
    if (verdict === 'fail') return finding?.property;
  }
  return undefined;
}
