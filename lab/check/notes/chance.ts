/** How likely some runs are to show a mistake, by how many of the measured ones did. */

/** The chance that one of `runs` different ones of the measured runs is among those that caught it. */
export function chanceWithin(runs: number, caught: number, measured: number): number {
  let missesAll = 1;
  for (let run = 0; run < Math.min(runs, measured); run += 1)
    missesAll *= Math.max(0, measured - caught - run) / (measured - run);
  return 1 - missesAll;
}
