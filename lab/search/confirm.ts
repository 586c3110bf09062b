import { race, type RaceOptions } from './race.ts';

/**
 * Returns the first candidate that fails in each of `replays` runs. In real time, the smallest candidate of a shrinker
 * may have failed by luck, and a larger one is then the better reproducer.
 */
export async function firstReliable<Candidate>(
  candidates: readonly Candidate[],
  fails: (candidate: Candidate, cancelled: AbortSignal) => Promise<boolean>,
  { replays, ...options }: RaceOptions & { readonly replays: number },
): Promise<Candidate | undefined> {
  for (const candidate of candidates) {
    let failures = 0;
    const refute = async (_: unknown, cancelled: AbortSignal): Promise<true | undefined> => {
      if (!(await fails(candidate, cancelled))) return true;
      failures += 1;
      return undefined;
    };
    await race(Array.from({ length: replays }), refute, options);
    if (failures === replays) return candidate;
  }
  return undefined;
}
