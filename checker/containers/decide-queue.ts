/** Queues: an element that was put in before another one comes out before it. */
import { FreeSlots } from './free-slots.ts';
import { bySlot, type Placement, type Rules, type Stays } from './stay.ts';

export const queueRules: Rules = {
  ...{ put: 'enqueue', take: 'dequeue', isLastFirst: false },
  ranks: ({ inAfter }) => inAfter,
  bars: ({ inBefore }) => inBefore,
  place: (stays) => {
    const parted = part(stays);
    return parted && lineUp(parted);
  },
};

/** Gives each answer that there was nothing a free slot, as if an element had gone in and out there. */
function part(stays: Stays): Stays | undefined {
  const { elements, never } = stays;
  if (elements === stays.outAfter.length) return stays;
  const free = new FreeSlots(never);
  for (let at = 0; at < elements; at++) free.take(stays.inBefore[at] ?? 0, stays.outAfter[at] ?? 0);
  const [inAfter, inBefore] = [stays.inAfter.slice(), stays.inBefore.slice()];
  const [outAfter, outBefore] = [stays.outAfter.slice(), stays.outBefore.slice()];
  for (let at = elements; at < outAfter.length; at++) {
    const slot = free.first(outAfter[at] ?? 0);
    if (slot > (outBefore[at] ?? 0)) return undefined;
    inAfter[at] = inBefore[at] = outAfter[at] = outBefore[at] = slot;
  }
  return { ...stays, inAfter, inBefore, outAfter, outBefore };
}

/**
 * Of the elements that are left, the one that must be in first comes next, or else the one that must be out first. If
 * neither can, the one went in before the other, and came out after it.
 */
function lineUp({ inAfter, inBefore, outAfter, outBefore, never }: Stays): Placement | undefined {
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
  // Each goes in as late as it can, and comes out as early.
  let earliest = never;
  for (let rank = count - 1; rank >= 0; rank--) {
    const at = line[rank] ?? 0;
    earliest = Math.min(earliest, inBefore[at] ?? 0);
    begins[at] = Math.min(earliest, ends[at] ?? 0);
  }
  return { begins, ends, ranks };
}
