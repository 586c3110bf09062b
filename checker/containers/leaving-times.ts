/**
 * Finds the time by which each element must have left a queue or stack. For example, if A was enqueued before
 * B, then A must have left by the time that a dequeue returned B.
 */
import type { Rules, Lifetimes } from './lifetimes.ts';

/**
 * Returns the latest time at which each element can be removed, or `never` if the element can stay forever.
 */
export function latestLeaving(lifetimes: Lifetimes, rules: Pick<Rules, 'ranks' | 'bars'>): Int32Array {
  const { inBefore, outAfter, outBefore, elements, never } = lifetimes;
  const [ranks, bars] = [rules.ranks(lifetimes), rules.bars(lifetimes)];
  // An index of `elements` or higher is not an element, but a removal that found the queue or stack empty.
  // Such a removal gets the highest rank, because all elements present must leave before it.
  const rankOf = (at: number) => (at < elements ? (ranks[at] ?? 0) : Infinity);
  const leaving = [...outBefore.keys()].filter((at) => (outBefore[at] ?? 0) < never);
  leaving.sort((a, b) => (rankOf(a) === rankOf(b) ? 0 : rankOf(b) - rankOf(a)));
  /**
   * A Fenwick tree over the removals. Given a time, it finds the earliest return among the removals that must
   * take effect after that time.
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
