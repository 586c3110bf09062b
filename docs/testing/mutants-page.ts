/** The rows of `docs/mutants.md`, and their runs again. */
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
  /** Of virtual time, until the mutant was caught. */
  readonly seconds: number;
}

export const rows = [
  ...caught.matchAll(/^\| `([\w-]+)` .*\| ([\w-]+) +\| \[(\d+)\]\(\S+\) +\| ([\d.]+) +\|$/gm),
].map(([, mutant = '', property = '', seed = '', seconds = '']): Catch => ({
  ...{ mutant, property },
  ...{ seed: Number(seed), seconds: Number(seconds) },
}));
export const misses = [...missed.matchAll(/^\| `([\w-]+)` /gm)].map(([, mutant = '']) => mutant);

/** A mutant that only a few runs in a thousand notice may be on the page, and need not be found again. */
export const findable = rows.filter(({ mutant }) => outOfReach[mutant] === undefined);

/**
 * A new random draw anywhere in the simulator changes the run of every seed. So this many seeds are tried,
 * beginning with the one on the page.
 */
export const seedsMax = 200;

/**
 * The property that finds the mutant first. Undefined: `make sim-mutants` looks further, and writes the page
 * anew.
 */
export async function finderOf({ mutant, seed }: Catch): Promise<string | undefined> {
  for (let next = seed; next < seed + seedsMax; next += 1) {
    const { finding, verdict } = await simulate({ ...simDefaults, seed: next }, mutantNamed(mutant));
    if (verdict === 'fail') return finding?.property;
  }
  return undefined;
}
