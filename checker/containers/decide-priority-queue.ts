/** Checks priority queues: an element can be extracted only while no smaller element is in the queue. */
import { FreeSlots } from './free-slots.ts';
import type { Rules, Lifetimes } from './lifetimes.ts';

export const priorityQueueRules: Rules = {
  put: 'insert',
  take: 'extract',
  isLastFirst: false,
  ranks: places,
  bars: places,
  place: ({ inBefore, outAfter, outBefore, elements, values, never }) => {
    const [begins, ends, ranks] = [outAfter.slice(), outAfter.slice(), new Int32Array(outAfter.length)];
    const free = new FreeSlots(never);
    // A larger element never blocks the extraction of a smaller one, so process the elements in ascending
    // order.
    const sorted = fromSmallest(values);
    for (let rank = 0; rank < outAfter.length; rank++) {
      const at = sorted[rank] ?? rank;
      const [into = 0, out = 0] = [inBefore[at], outAfter[at]];
      const slot = free.first(out);
      if (slot > (outBefore[at] ?? 0)) return undefined;
      ends[at] = begins[at] = slot;
      if (at >= elements) continue;
      ranks[at] = rank;
      begins[at] = Math.min(into, slot);
      // This element is in the queue from `into` to `slot`, so mark that time as occupied. The last part,
      // from `out` to `slot`, is already marked, because smaller elements are in the queue then.
      free.take(into, out);
    }
    return { begins, ends, ranks };
  },
};

function places({ values }: Lifetimes): Int32Array {
  const places = new Int32Array(values.length);
  for (const [index, at] of fromSmallest(values).entries()) places[at] = index;
  return places;
}

/** Returns the indices of the values in ascending order of value. */
export function fromSmallest(values: readonly unknown[]): Float64Array {
  let [least, most, isWhole] = [Infinity, -Infinity, true];
  for (const value of values) {
    if (!Number.isInteger(value)) isWhole = false;
    least = Math.min(least, value as number);
    most = Math.max(most, value as number);
  }
  const sorted = new Float64Array(values.length);
  const width = 2 ** Math.ceil(Math.log2(values.length + 1));
  if (!isWhole || !((most - least + 1) * width < Number.MAX_SAFE_INTEGER)) {
    const numbers = values as readonly number[];
    for (let at = 0; at < sorted.length; at++) sorted[at] = at;
    return sorted.sort((a, b) => ((numbers[a] ?? 0) < (numbers[b] ?? 0) ? -1 : 1));
  }
  // Pack value and index into one number: sorting without a comparator is five times faster.
  for (let at = 0; at < sorted.length; at++) sorted[at] = ((values[at] as number) - least) * width + at;
  sorted.sort();
  for (let at = 0; at < sorted.length; at++) sorted[at] = (sorted[at] ?? 0) % width;
  return sorted;
}
