/**
 * Finds the stalls that a failure needs, by replaying its seed without some of them.
 *
 * Removing a stall changes everything after it, so a run with fewer early stalls usually takes another course.
 * Therefore only the stalls just before the failure are removed one by one. The earlier ones stay or go together.
 */
import { listShrinker } from '../../../search/shrinker.ts';
import type { Stall } from '../../../formats/recording/program-run.ts';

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
  const suspects = before
    .filter(isRecent)
    .toSorted((a, b) => suspicion(b, failure) - suspicion(a, failure) || b.durationNs - a.durationNs);
  const shrinker = listShrinker([...earlier, ...suspects], stillFails, {
    signal,
    isSpent: (tried) => tried >= replaysMax,
    keyOf: (kept) => kept.map(({ id }) => id),
  });
  const withEarlier = (recent: readonly Stall[]): Stall[] => [...earlier, ...recent];
  // The cause is usually among the first few suspects, so try the first 0, 1, 2, 4, … of them.
  const counts = [...suspects.keys()].filter((count) => count === 0 || Number.isInteger(Math.log2(count)));
  await shrinker.adoptFirst(counts.map((count) => withEarlier(suspects.slice(0, count))));
  await shrinker.removeChunks((kept) => kept.filter(isRecent), withEarlier);
  const [needed, isMinimal] = [shrinker.smallest.filter(isRecent), !shrinker.wasStopped];
  await shrinker.adoptFirst([needed]);
  return { needed, earlier: shrinker.smallest.length - needed.length, isMinimal };
}

/** Returns a higher number for a stall that is more likely to have caused the failure. */
function suspicion({ node, atNs, durationNs, kind, stack }: Stall, failure: FailureMoment): number {
  if (node !== failure.node) return 0;
  const endNs = atNs + durationNs;
  // Another goroutine can overtake a send on a channel while that send is held.
  if (kind === 'send' && endNs > failure.atNs) return 3;
  return endNs === failure.atNs || (stack !== undefined && stack.goroutine === failure.goroutine) ? 2 : 1;
}
