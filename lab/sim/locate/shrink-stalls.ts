/**
 * Finds the stalls that a failure needs, by replaying its seed without some of them.
 *
 * Removing a stall changes everything after it, so a run with fewer early stalls usually takes another course.
 * Therefore only the stalls just before the failure are removed one by one. The earlier ones stay or go together.
 */
import type { Stall } from '../incarnation/program-run.ts';

export interface FailureMoment {
  readonly atNs: number;
  readonly node: string | undefined;
  /** The goroutine that failed, if it is known. */
  readonly goroutine: number | undefined;
}

export interface ShrunkStalls {
  /** The recent stalls that remain, the most likely cause first. */
  readonly needed: readonly Stall[];
  /** The number of earlier stalls that remain. */
  readonly earlier: number;
  /** False if shrinking ended early, so that `needed` may contain stalls that the failure does not need. */
  readonly isMinimal: boolean;
}

/** Replays the seed with only these stalls, and returns whether the same failure occurs. */
export type StillFails = (stalls: readonly Stall[]) => Promise<boolean>;

/** A stall is recent if it ended at most this long before the failure. */
const recentNs = 1e9;
/** The limit is a count and not a time, so that the result is the same on every machine. */
export const replaysMax = 24;

export async function shrinkStalls(
  stalls: readonly Stall[],
  failure: FailureMoment,
  stillFails: StillFails,
  signal?: AbortSignal,
): Promise<ShrunkStalls> {
  const before = stalls.filter(({ atNs }) => atNs <= failure.atNs);
  const isRecent = ({ atNs, durationNs }: Stall): boolean => atNs + durationNs >= failure.atNs - recentNs;
  const earlier = before.filter((stall) => !isRecent(stall));
  let needed = before
    .filter(isRecent)
    .toSorted((a, b) => suspicion(b, failure) - suspicion(a, failure) || b.durationNs - a.durationNs);
  let replays = 0;
  let isMinimal = true;
  const fails = async (kept: readonly Stall[]): Promise<boolean> => {
    isMinimal &&= (replays += 1) <= replaysMax && signal?.aborted !== true;
    return isMinimal && (await stillFails(kept));
  };

  if (needed.length > 0 && (await fails(earlier))) needed = [];
  // The cause is usually among the first few suspects, so try the first 1, 2, 4, … of them.
  for (let count = 1; count < needed.length; count *= 2)
    if (await fails([...earlier, ...needed.slice(0, count)])) needed = needed.slice(0, count);
  // Delta debugging: remove halves, then quarters and so on, starting with the least suspicious stalls.
  for (let size = needed.length; size > 0; size = size === 1 ? 0 : Math.ceil(size / 2))
    for (let end = needed.length; end > 0; end -= size) {
      const rest = [...needed.slice(0, Math.max(0, end - size)), ...needed.slice(end)];
      if (rest.length > 0 && (await fails([...earlier, ...rest]))) needed = rest;
    }
  const wasMinimal = isMinimal;
  const needsEarlier = earlier.length > 0 && !(await fails(needed));
  return { needed, earlier: needsEarlier ? earlier.length : 0, isMinimal: wasMinimal };
}

/** Returns a higher number for a stall that is more likely to have caused the failure. */
function suspicion({ node, atNs, durationNs, kind, stack }: Stall, failure: FailureMoment): number {
  if (node !== failure.node) return 0;
  const endNs = atNs + durationNs;
  // Another goroutine can overtake a send on a channel while that send is held.
  if (kind === 'send' && endNs > failure.atNs) return 3;
  return endNs === failure.atNs || (stack !== undefined && stack.goroutine === failure.goroutine) ? 2 : 1;
}
