/**
 * Types for checking queues, stacks and priority queues: when each element can have been inserted and
 * removed, and the order in which each data structure releases its elements.
 */

/**
 * The times at which each element can have been inserted and removed, according to the history. Time is
 * measured in slots: slot `n` lies between the nth call and the next, slot 0 is before all calls, and slot
 * `never` is after everything. An operation takes effect in a slot between its call and its return.
 * Operations in the same slot may take effect in any order.
 *
 * Each field is an array indexed by element, since millions of small objects would burden the garbage
 * collector. "Empty" responses are stored after the elements, as if each had removed an element that was
 * there from the start.
 */
export interface Lifetimes {
  /**
   * The first and last time slot in which each element can have been inserted. `inAfter` is the slot in which
   * the insertion was called.
   */
  readonly inAfter: Int32Array;
  readonly inBefore: Int32Array;
  /**
   * The first and last time slot in which each element can have been removed; `never` if it was not removed.
   */
  readonly outAfter: Int32Array;
  readonly outBefore: Int32Array;
  /** For each element, the time slot in which its removal was called, or 0 if it was not removed. */
  readonly takenBy: Int32Array;
  /** For each element, the peeks that saw it. */
  readonly peeks: ReadonlyMap<number, readonly Peek[]>;
  /** The number of elements, not counting "empty" responses. */
  readonly elements: number;
  readonly values: readonly unknown[];
  readonly never: number;
}

export interface Peek {
  /** The first and last time slot in which the peek can have taken effect. */
  readonly call: number;
  readonly last: number;
}

/** The time slots in which each element is inserted (`begins`) and removed (`ends`) in one linearization. */
export interface Placement {
  readonly begins: Int32Array;
  readonly ends: Int32Array;
  /** Breaks ties between insertions in the same time slot: the element with the lower rank comes first. */
  readonly ranks: Int32Array;
  /**
   * For each element, the time slots in which its peeks take effect. The default is the slot of its removal.
   */
  readonly peekSlots?: ReadonlyMap<number, readonly number[]>;
}

export interface Rules {
  /** The names of the operations that insert and remove an element, such as `push` and `pop`. */
  readonly put: string;
  readonly take: string;
  /** The name of the peek operation, if these rules support it. */
  readonly peek?: string;
  /**
   * Whether elements that are removed in the same time slot leave in reverse order of insertion, as in a
   * stack.
   */
  readonly isLastFirst: boolean;
  /**
   * Chooses a time slot for each insertion and removal, or returns undefined if no linearization exists. An
   * element that the history never removes is allowed to stay forever.
   */
  readonly place: (lifetimes: Lifetimes) => Placement | undefined;
  /**
   * `ranks` and `bars` each give every element a number, and together define which elements block which.
   * Element A blocks element B if `ranks[B] > bars[A]`. A must then be removed before B, provided that A had
   * certainly been inserted when B was removed.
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
