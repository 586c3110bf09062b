/** Stacks: of two elements that were inside together, the one that was put in first comes out last. */
import { Covers } from './covers.ts';
import { Highest } from './highest.ts';
import { bySlot, type Placement, type Rules, type Stays } from './stay.ts';

export const stackRules: Rules = {
  ...{ put: 'push', take: 'pop', look: 'peek', isLastFirst: true },
  ranks: ({ inBefore }) => inBefore.map((slot) => -slot),
  bars: ({ inAfter }) => inAfter.map((slot) => -slot),
  place: nest,
};

/**
 * A stack holds nothing between two groups of elements that were never certainly inside together. Within a
 * group one element must have lain below all others: one that may have gone in before any of them was
 * certainly inside, and come out after all of them. If there are several, any of them will do. Without it the
 * rest falls into groups again.
 */
function nest({ inAfter, inBefore, outAfter, outBefore, looks, never }: Stays): Placement | undefined {
  const [begins, ends, ranks] = [outAfter.slice(), outAfter.slice(), new Int32Array(outAfter.length)];
  // An element that may have come out as soon as it went in was in nobody's way.
  const byIn = bySlot(inBefore, never).filter((at) => (inBefore[at] ?? 0) < (outAfter[at] ?? 0));
  /** By slot: how many were certainly inside, and how many had certainly gone in by then. */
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
  /** When those came out that may lie lowest in the first group. */
  const lowest = new Highest(byIn.length);
  const called = byIn.map((at) => inAfter[at] ?? 0);
  const byCall = bySlot(called, never);
  const lookSlots = new Map<number, readonly number[]>();
  /** Places of elements that something lies on whenever they were seen, unless that is taken away first. */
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
    const bottom = lowest.placeIn(from, entered[end - 1] ?? 0);
    if (lowest.at(bottom) < end) return undefined;
    lowest.set(bottom, 0);
    const at = byIn[bottom] ?? 0;
    const [into, out] = [(inBefore[at] ?? 0) + 1, outAfter[at] ?? 0];
    covers.add(into, out, -1);
    const its = looks.get(at) ?? [];
    const slots = its.map(({ call }) => covers.firstFree(Math.max(call, begin)));
    if (slots.some((slot, nth) => slot > Math.min(its[nth]?.last ?? 0, end))) {
      covers.add(into, out, 1);
      hidden.push(bottom);
      continue;
    }
    lookSlots.set(at, slots);
    for (const place of hidden.splice(0)) lowest.set(place, outBefore[byIn[place] ?? 0] ?? 0);
    begins[at] = begin;
    ends[at] = end;
    ranks[at] = ++rank;
  }
  return { begins, ends, ranks, lookSlots };
}
