/**
 * Types for checking queues, stacks and priority queues: when each element can have been inserted and
 * removed, and the order in which each data structure releases its elements.
 */

/**
 * The times at which each element can have been inserted and removed, according to the history. Time is
 * measured in slots: slot `n` lasts from the history's nth call to the following call. Slot 0 is before all
 * calls, and slot `never` is after everything. An operation takes effect in a slot between its call and its
 * return. Operations in the same slot may take effect in any order.
 *
 * Each field is an array indexed by element, since millions of small objects would burden the garbage
 * collector. A removal that found the queue or stack empty gets an extra entry at the end of the arrays, as
 * if it had removed a dummy element that was there from the start.
 */
export interface Lifetimes {
  /**
   * The earliest (`inAfter`) and latest (`inBefore`) time at which each element can have been inserted. The
   * earliest time is the call of the insertion.
   */
  readonly inAfter: Int32Array;
  readonly inBefore: Int32Array;
  /**
   * The earliest (`outAfter`) and latest (`outBefore`) time at which each element can have been removed. Both
   * are `never` if the element was not removed.
   */
  readonly outAfter: Int32Array;
  readonly outBefore: Int32Array;
  /** For each element, the operation that removed it, numbered from 1 in call order; 0 if none did. */
  readonly takenBy: Int32Array;
  /** For each element, the peeks that saw it. */
  readonly peeks: ReadonlyMap<number, readonly Peek[]>;
  /**
   * The number of real elements. The arrays above may be longer: they end with one dummy entry for each
   * removal that found the queue or stack empty.
   */
  readonly elements: number;
  readonly values: readonly unknown[];
  readonly never: number;
}

export interface Peek {
  /** The earliest (`call`) and latest (`last`) time at which the peek can have taken effect. */
  readonly call: number;
  readonly last: number;
}

/** The times at which each element is inserted (`begins`) and removed (`ends`) in one linearization. */
export interface Placement {
  readonly begins: Int32Array;
  readonly ends: Int32Array;
  /** Breaks ties between elements with the same insertion time: the lower rank is inserted first. */
  readonly ranks: Int32Array;
  /**
   * For each element, the times at which the peeks that saw it take effect. By default, they take effect just
   * before the element is removed.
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
   * Breaks ties between elements with the same removal time. If true, the element that was inserted last is
   * removed first, as in a stack.
   */
  readonly isLastFirst: boolean;
  /**
   * Chooses the time at which each insertion and removal takes effect, or returns undefined if no
   * linearization exists. An element that the history never removes is allowed to stay forever.
   */
  readonly place: (lifetimes: Lifetimes) => Placement | undefined;
  /**
   * `ranks` and `bars` define which elements must be removed first. Each gives every element a number. If
   * `ranks[B] > bars[A]`, then B cannot be removed while A is present. In a FIFO queue, for example,
   * `ranks[B]` is B's earliest enqueue time, and `bars[A]` is A's latest enqueue time.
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
