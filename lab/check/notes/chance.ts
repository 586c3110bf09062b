/** Estimates the probability that a number of runs detects a bug, from measured detection counts. */

/**
 * Returns the probability that a sample of `runs` of the `measured` runs, taken without replacement, includes
 * at least one of the `caught` runs that detected the bug.
 */
export function chanceWithin(runs: number, caught: number, measured: number): number {
  let missesAll = 1;
  for (let run = 0; run < Math.min(runs, measured); run += 1)
    missesAll *= Math.max(0, measured - caught - run) / (measured - run);
  return 1 - missesAll;
}
