/**
 * Checks stacks: of two elements that were on the stack together, the one pushed first must be popped last.
 */
import { Covers } from './covers.ts';
import { Highest } from './highest.ts';
import { bySlot, type Placement, type Rules, type Lifetimes } from './lifetimes.ts';

export const stackRules: Rules = {
  put: 'push',
  take: 'pop',
  peek: 'peek',
  isLastFirst: true,
  ranks: ({ inBefore }) => inBefore.map((slot) => -slot),
  bars: ({ inAfter }) => inAfter.map((slot) => -slot),
  place: nest,
};

/**
 * Chooses a time for each push and pop so that they nest like brackets, or returns undefined if that is
 * impossible. The history is cut wherever the stack can be empty. In each resulting section, one element must
 * stay at the bottom of the stack throughout. The function picks any element whose push and pop allow that,
 * sets the element aside, and repeats with the rest of the section.
 */
function nest({ inAfter, inBefore, outAfter, outBefore, peeks, never }: Lifetimes): Placement | undefined {
  const [begins, ends, ranks] = [outAfter.slice(), outAfter.slice(), new Int32Array(outAfter.length)];
  // Ignore an element if its pop can directly follow its push. Such an element constrains no other element.
  const byIn = bySlot(inBefore, never).filter((at) => (inBefore[at] ?? 0) < (outAfter[at] ?? 0));
  /**
   * `inside` and `entered` are indexed by time. `inside` counts the elements that were certainly on the stack
   * at that time. `entered` counts the elements that had certainly been pushed by then.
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
  /** For each element that could be at the bottom of the stack, the latest time at which it can be popped. */
  const lowest = new Highest(byIn.length);
  const called = byIn.map((at) => inAfter[at] ?? 0);
  const byCall = bySlot(called, never);
  const peekSlots = new Map<number, readonly number[]>();
  /**
   * Elements that cannot be placed at the bottom of the stack yet. A peek saw such an element on top while
   * another unplaced element was on the stack, so the other element must lie below it. They are tried again
   * after the next element is placed.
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
