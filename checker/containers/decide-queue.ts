/** Checks FIFO queues: elements must be dequeued in the order in which they were enqueued. */
import { FreeSlots } from './free-slots.ts';
import { bySlot, type Placement, type Rules, type Lifetimes } from './lifetimes.ts';

export const queueRules: Rules = {
  put: 'enqueue',
  take: 'dequeue',
  isLastFirst: false,
  ranks: ({ inAfter }) => inAfter,
  bars: ({ inBefore }) => inBefore,
  place: (lifetimes) => {
    const parted = part(lifetimes);
    return parted && lineUp(parted);
  },
};

/**
 * Handles the dequeues that found the queue empty. For each of them, picks a time at which the queue can have
 * been empty, and adds a dummy element that is enqueued and dequeued at that time. Returns undefined if the
 * queue was certainly non-empty throughout one of those dequeues.
 */
function part(lifetimes: Lifetimes): Lifetimes | undefined {
  const { elements, never } = lifetimes;
  if (elements === lifetimes.outAfter.length) return lifetimes;
  const free = new FreeSlots(never);
  for (let at = 0; at < elements; at++) free.take(lifetimes.inBefore[at] ?? 0, lifetimes.outAfter[at] ?? 0);
  const [inAfter, inBefore] = [lifetimes.inAfter.slice(), lifetimes.inBefore.slice()];
  const [outAfter, outBefore] = [lifetimes.outAfter.slice(), lifetimes.outBefore.slice()];
  for (let at = elements; at < outAfter.length; at++) {
    const slot = free.first(outAfter[at] ?? 0);
    if (slot > (outBefore[at] ?? 0)) return undefined;
    inAfter[at] = inBefore[at] = outAfter[at] = outBefore[at] = slot;
  }
  return { ...lifetimes, inAfter, inBefore, outAfter, outBefore };
}

/**
 * Finds the order in which the elements passed through the queue, from first to last. Each step picks one of
 * two remaining elements: the one whose enqueue must happen soonest, or the one whose dequeue must happen
 * soonest. Returns undefined if neither can go first. In that case, some element A was certainly enqueued
 * before B but dequeued after B, which violates FIFO order.
 */
function lineUp({ inAfter, inBefore, outAfter, outBefore, never }: Lifetimes): Placement | undefined {
  const count = inAfter.length;
  const [byIn, byOut] = [bySlot(inBefore, never), bySlot(outBefore, never)];
  const [begins, ends, ranks] = [new Int32Array(count), new Int32Array(count), new Int32Array(count)];
  const line = new Int32Array(count);
  let [nextIn, nextOut, latest] = [0, 0, 0];
  for (let rank = 1; rank <= count; rank++) {
    while ((ranks[byIn[nextIn] ?? 0] ?? 0) > 0) nextIn++;
    while ((ranks[byOut[nextOut] ?? 0] ?? 0) > 0) nextOut++;
    const [firstIn = 0, firstOut = 0] = [byIn[nextIn], byOut[nextOut]];
    const isNext = (outAfter[firstIn] ?? 0) <= (outBefore[firstOut] ?? 0);
    if (!isNext && (inAfter[firstOut] ?? 0) > (inBefore[firstIn] ?? 0)) return undefined;
    const at = isNext ? firstIn : firstOut;
    ranks[at] = rank;
    line[rank - 1] = at;
    latest = Math.max(latest, outAfter[at] ?? 0);
    ends[at] = latest;
  }
  // Each element is enqueued as late and dequeued as early as possible.
  let earliest = never;
  for (let rank = count - 1; rank >= 0; rank--) {
    const at = line[rank] ?? 0;
    earliest = Math.min(earliest, inBefore[at] ?? 0);
    begins[at] = Math.min(earliest, ends[at] ?? 0);
  }
  return { begins, ends, ranks };
}
