/** Chooses among the scenarios that have failed in real time, and decides how many copies the regression test needs. */
import { race, type RaceOptions } from '../../search/race.ts';
import type { Draft } from './draft.ts';
import type { DraftRecord, Trials } from './trials.ts';

/** A scenario is known well enough when it has failed again this often. */
const repeatsWanted = 3;
/** Among many candidates, one that hardly ever fails may still do so twice. */
const repeatsMin = 2;
/** Bounds the reruns of a failure that hardly ever repeats. A round has four. */
const roundsMax = 10;
/** A shorter scenario runs sooner, so it may fail somewhat less often than the best. */
const chanceShareMin = 0.6;
/** The accepted chance that all copies miss the bug. */
const missChance = 0.01;
/** Two cores run about this many in a minute. */
export const copiesMax = 40;

/** The first failure does not count, because the scenario was selected for it. A cancelled run might have passed. */
function chanceOf({ failures, started }: DraftRecord): number {
  return Math.max(0, failures - 1) / (started + 1);
}

export function copiesFor(record: DraftRecord): number {
  const chance = chanceOf(record);
  return chance === 0
    ? copiesMax
    : Math.min(copiesMax, Math.ceil(Math.log(missChance) / Math.log(1 - chance)));
}

/**
 * Runs the smallest, the middle and the largest draft again, and returns the smallest that is reliable enough.
 * @param smaller the drafts that `largest` was shrunk to, the smallest first
 */
export async function mostReliable(
  smaller: readonly Draft[],
  largest: Draft,
  trials: Trials,
  options: RaceOptions,
): Promise<Draft> {
  const [smallest = largest, middle = largest] = [smaller[0], smaller[smaller.length >> 1]];
  if (options.signal?.aborted === true) return smallest;
  const turns = Array.from({ length: roundsMax }, () => [smallest, largest, smallest, middle]).flat();
  const rerun = async (draft: Draft, cancelled: AbortSignal): Promise<true | undefined> => {
    await trials.fails(draft, cancelled);
    return trials.recordOf(smallest).failures > repeatsWanted || undefined;
  };
  await race(turns, rerun, options);
  const chance = (draft: Draft): number => chanceOf(trials.recordOf(draft));
  const best = Math.max(chance(largest), ...smaller.map(chance));
  const isReliable = (draft: Draft): boolean =>
    trials.recordOf(draft).failures > repeatsMin && chance(draft) > chanceShareMin * best;
  return smaller.find(isReliable) ?? largest;
}
