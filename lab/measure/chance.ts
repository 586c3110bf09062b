/** Estimates the probability that a number of runs detects a bug, from measured detection counts. */

/**
 * Returns the probability that at least one of `runs` runs detects a bug. The runs are sampled without
 * replacement from `measured` earlier runs, of which `caught` detected it.
 */
export function chanceWithin(runs: number, caught: number, measured: number): number {
  let missesAll = 1;
  for (let run = 0; run < Math.min(runs, measured); run += 1)
    missesAll *= Math.max(0, measured - caught - run) / (measured - run);
  return 1 - missesAll;
}
