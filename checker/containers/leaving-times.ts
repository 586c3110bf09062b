/**
 * Finds for each element the slot by which it must have been removed, because otherwise it would have blocked
 * the removal of another element.
 */
import type { Rules, Lifetimes } from './lifetimes.ts';

/** @returns the deadline of each element; `never` if it may stay in the container. */
export function latestLeaving(lifetimes: Lifetimes, rules: Pick<Rules, 'ranks' | 'bars'>): Int32Array {
  const { inBefore, outAfter, outBefore, elements, never } = lifetimes;
  const [ranks, bars] = [rules.ranks(lifetimes), rules.bars(lifetimes)];
  // Every element must be removed before a response that the container is empty.
  const rankOf = (at: number) => (at < elements ? (ranks[at] ?? 0) : Infinity);
  const leaving = [...outBefore.keys()].filter((at) => (outBefore[at] ?? 0) < never);
  leaving.sort((a, b) => (rankOf(a) === rankOf(b) ? 0 : rankOf(b) - rankOf(a)));
  /**
   * A Fenwick tree over suffixes of slots: the earliest deadline of the removals that start in the suffix.
   */
  const earliest = new Int32Array(never + 1).fill(never);
  const latest = new Int32Array(elements);
  let next = 0;
  for (const at of latest.map((_, at) => at).sort((a, b) => (bars[b] ?? 0) - (bars[a] ?? 0))) {
    for (; next < leaving.length; next++) {
      const other = leaving[next] ?? 0;
      if (rankOf(other) <= (bars[at] ?? 0)) break;
      for (let node = never - (outAfter[other] ?? 0); node <= never; node += node & -node) {
        earliest[node] = Math.min(earliest[node] ?? 0, outBefore[other] ?? 0);
      }
    }
    latest[at] = never;
    for (let node = never - (inBefore[at] ?? 0) - 1; node > 0; node -= node & -node) {
      latest[at] = Math.min(latest[at] ?? 0, earliest[node] ?? 0);
    }
  }
  return latest;
}
