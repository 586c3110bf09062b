/**
 * The lifetimes of a container's elements as a history constrains them, and the rules of each container type.
 */

/**
 * Times are slots: slot `n` lies between the nth call and the next, slot 0 before all calls, and `never`
 * after everything. An operation takes effect in a slot between its call and its return. Operations in the
 * same slot may take effect in any order.
 *
 * "Empty" responses are stored after the elements, as if each had removed an element that was there from the
 * start. Each field is an array, since millions of small objects would burden the garbage collector.
 */
export interface Lifetimes {
  /**
   * The first and last slot in which each element can have been inserted. The first is the slot of the call.
   */
  readonly inAfter: Int32Array;
  readonly inBefore: Int32Array;
  /** The first and last slot in which each element can have been removed; `never` if it was not removed. */
  readonly outAfter: Int32Array;
  readonly outBefore: Int32Array;
  /** The call slot of the operation that removed the element, or 0. */
  readonly takenBy: Int32Array;
  /** For each element, the peeks that saw it. */
  readonly peeks: ReadonlyMap<number, readonly Peek[]>;
  /** The number of elements, not counting "empty" responses. */
  readonly elements: number;
  readonly values: readonly unknown[];
  readonly never: number;
}

export interface Peek {
  /** The first and last slot in which the peek can have taken effect. */
  readonly call: number;
  readonly last: number;
}

/** The slots in which each element is inserted and removed in one linearization. */
export interface Placement {
  readonly begins: Int32Array;
  readonly ends: Int32Array;
  /** Orders the insertions within one slot: the lower rank comes first. */
  readonly ranks: Int32Array;
  /**
   * For each element, the slots of its peeks. By default they are in the slot of its insertion and removal.
   */
  readonly peekSlots?: ReadonlyMap<number, readonly number[]>;
}

export interface Rules {
  /** The names of the operations. */
  readonly put: string;
  readonly take: string;
  /** The name of the peek operation, if these rules support it. */
  readonly peek?: string;
  /** Whether removals within one slot go from the highest rank to the lowest. */
  readonly isLastFirst: boolean;
  /**
   * Returns undefined if no linearization exists. An element that is never removed may outlast all others.
   */
  readonly place: (lifetimes: Lifetimes) => Placement | undefined;
  /**
   * Element A must be removed before element B if B's rank exceeds A's bar, and B was removed after A had
   * certainly been inserted.
   */
  readonly ranks: (lifetimes: Lifetimes) => Int32Array;
  readonly bars: (lifetimes: Lifetimes) => Int32Array;
}

/** Returns the indices of `slots` in ascending order of slot, using a stable counting sort. */
export function bySlot(slots: Int32Array, never: number): Int32Array {
  const starts = new Int32Array(never + 2);
  for (const slot of slots) starts[slot + 1] = (starts[slot + 1] ?? 0) + 1;
  for (let slot = 1; slot <= never; slot++) starts[slot] = (starts[slot] ?? 0) + (starts[slot - 1] ?? 0);
  const sorted = new Int32Array(slots.length);
  for (let at = 0; at < slots.length; at++) {
    const slot = slots[at] ?? 0;
    const index = starts[slot] ?? 0;
    sorted[index] = at;
    starts[slot] = index + 1;
  }
  return sorted;
}
