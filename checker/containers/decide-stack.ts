/**
 * Checks stacks: of two elements that were on the stack together, the one pushed first must be popped last.
 */
import { Covers } from './covers.ts';
import { Highest } from './highest.ts';
import { bySlot, type Placement, type Rules, type Lifetimes } from './lifetimes.ts';

export const stackRules: Rules = {
  ...{ put: 'push', take: 'pop', peek: 'peek', isLastFirst: true },
  ranks: ({ inBefore }) => inBefore.map((slot) => -slot),
  bars: ({ inAfter }) => inAfter.map((slot) => -slot),
  place: nest,
};

/**
 * Finds push and pop times that nest properly, or returns undefined if there are none. The elements are split
 * into groups, at the times when the stack can be empty. Each group needs a bottom element, which can be
 * pushed first and popped last in the group. Any such element will do. The bottom element is set aside, and
 * the rest of the group is split again.
 */
function nest({ inAfter, inBefore, outAfter, outBefore, peeks, never }: Lifetimes): Placement | undefined {
  const [begins, ends, ranks] = [outAfter.slice(), outAfter.slice(), new Int32Array(outAfter.length)];
  // An element that may have been popped right after its push constrains no other element.
  const byIn = bySlot(inBefore, never).filter((at) => (inBefore[at] ?? 0) < (outAfter[at] ?? 0));
  /**
   * For each time slot, `inside` counts the elements that were certainly on the stack, and `entered` counts
   * those that had certainly been pushed.
   */
  const [inside, entered] = [new Int32Array(never + 1), new Int32Array(never + 1)];
  const count = (counts: Int32Array, slot: number, by: number) => (counts[slot] = (counts[slot] ?? 0) + by);
  for (const at of byIn) {
    const [into = 0, out = 0] = [inBefore[at], outAfter[at]];
    count(inside, into + 1, 1);
    count(inside, out, -1);
    count(entered, into, 1);
  }
  for (let slot = 1; slot <= never; slot++) {
    count(inside, slot, inside[slot - 1] ?? 0);
    count(entered, slot, entered[slot - 1] ?? 0);
  }
  const covers = new Covers(inside);
  /**
   * For each element that could be at the bottom of the stack, the last time slot in which it can be popped.
   */
  const lowest = new Highest(byIn.length);
  const called = byIn.map((at) => inAfter[at] ?? 0);
  const byCall = bySlot(called, never);
  const peekSlots = new Map<number, readonly number[]>();
  /**
   * Elements that cannot be the bottom element yet. A peek saw each of them on top, at a time when another
   * element would have been above it. They are retried after the next bottom element is chosen.
   */
  const hidden: number[] = [];
  for (let [from, next, rank] = [0, 0, 0]; rank < byIn.length;) {
    const first = byIn[from] ?? 0;
    if ((ranks[first] ?? 0) > 0) {
      from++;
      continue;
    }
    const begin = inBefore[first] ?? 0;
    const end = covers.firstFree(begin + 1);
    for (; next < byCall.length; next++) {
      const place = byCall[next] ?? 0;
      if ((called[place] ?? 0) > begin) break;
      lowest.set(place, outBefore[byIn[place] ?? 0] ?? 0);
    }
    const bottom = lowest.indexOfMax(from, entered[end - 1] ?? 0);
    if (lowest.at(bottom) < end) return undefined;
    lowest.set(bottom, 0);
    const at = byIn[bottom] ?? 0;
    const [into, out] = [(inBefore[at] ?? 0) + 1, outAfter[at] ?? 0];
    covers.add(into, out, -1);
    const elementPeeks = peeks.get(at) ?? [];
    const slots = elementPeeks.map(({ call }) => covers.firstFree(Math.max(call, begin)));
    if (slots.some((slot, nth) => slot > Math.min(elementPeeks[nth]?.last ?? 0, end))) {
      covers.add(into, out, 1);
      hidden.push(bottom);
      continue;
    }
    peekSlots.set(at, slots);
    for (const place of hidden.splice(0)) lowest.set(place, outBefore[byIn[place] ?? 0] ?? 0);
    begins[at] = begin;
    ends[at] = end;
    ranks[at] = ++rank;
  }
  return { begins, ends, ranks, peekSlots };
}
