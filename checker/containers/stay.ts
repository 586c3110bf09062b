/** The elements of a container, as far as a history tells of them, and the rules of each kind of container. */

/**
 * Times are slots: slot `n` lies between the nth call and the next one, slot 0 before all calls, and `never` behind
 * everything. An operation takes effect in one of the slots from its call to its end, and two that do so in the same
 * slot do so in any order.
 *
 * The answers that there was nothing stand behind the elements, as if each had taken out something that lay there from
 * the beginning. There is one array for each field: millions of small objects would be moved and collected again and
 * again.
 */
export interface Stays {
  /** An element went in between these slots, the first of which is that of the call, … */
  readonly inAfter: Int32Array;
  readonly inBefore: Int32Array;
  /** … and came out between these, which are `never` if it stayed. */
  readonly outAfter: Int32Array;
  readonly outBefore: Int32Array;
  /** The slot of the call that took it out, or 0. */
  readonly takenBy: Int32Array;
  /** By element, the slots in which somebody may have seen it on top. */
  readonly looks: ReadonlyMap<number, readonly Look[]>;
  /** How many elements there are. */
  readonly elements: number;
  readonly values: readonly unknown[];
  readonly never: number;
}

export interface Look {
  /** The slot of its call, and the last in which it can have taken effect. */
  readonly call: number;
  readonly last: number;
}

/** By stay, the slots in which an element goes in and comes out in some order that explains every answer. */
export interface Placement {
  readonly begins: Int32Array;
  readonly ends: Int32Array;
  /** Of two elements that go in in one slot, and stay, the one with the lower rank does so first. */
  readonly ranks: Int32Array;
  /** By element, the slots of its looks; without them they share that in which it goes in and comes out. */
  readonly lookSlots?: ReadonlyMap<number, readonly number[]>;
}

export interface Rules {
  /** The names of the operations. */
  readonly put: string;
  readonly take: string;
  /** If the rules know it. */
  readonly look?: string;
  /** Whether elements that come out in one slot do so from the highest rank to the lowest. */
  readonly isLastFirst: boolean;
  /** Undefined if no order explains all of this. An element that has no end may leave after everything else. */
  readonly place: (stays: Stays) => Placement | undefined;
  /**
   * By element: it must leave before another one does if the other's rank is above its own bar, and the other
   * left after it was certainly inside.
   */
  readonly ranks: (stays: Stays) => Int32Array;
  readonly bars: (stays: Stays) => Int32Array;
}

/** The places of some slots, from the earliest slot to the latest. Those of equal slots keep their order. */
export function bySlot(slots: Int32Array, never: number): Int32Array {
  const starts = new Int32Array(never + 2);
  for (const slot of slots) starts[slot + 1] = (starts[slot + 1] ?? 0) + 1;
  for (let slot = 1; slot <= never; slot++) starts[slot] = (starts[slot] ?? 0) + (starts[slot - 1] ?? 0);
  const sorted = new Int32Array(slots.length);
  for (let at = 0; at < slots.length; at++) {
    const slot = slots[at] ?? 0;
    const place = starts[slot] ?? 0;
    sorted[place] = at;
    starts[slot] = place + 1;
  }
  return sorted;
}
