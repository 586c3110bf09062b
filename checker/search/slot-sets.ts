/**
 * Represents a set of open operations as one number. Each open operation has a small index, its slot. With up
 * to 32 slots the number is a bit set; with more, it is the id of a set stored in `Bags`.
 */
import { Bags, emptyBag } from './bags.ts';

/** The maximum number of slots in a bit set, since JavaScript's bitwise operators work on 32 bits. */
export const mostSmallSlots = 32;

/** The empty set, in both representations. */
export const emptySet = emptyBag;

export interface SlotSets {
  readonly bytes: number;
  has(set: number, slot: number): boolean;
  /** Returns the set with `slot` added. The set must not contain it. */
  add(set: number, slot: number): number;
  /** Returns the set with `slot` removed. The set must contain it. */
  remove(set: number, slot: number): number;
}

class BitSets implements SlotSets {
  readonly bytes = 0;

  has(set: number, slot: number): boolean {
    return ((set >>> slot) & 1) === 1;
  }

  add(set: number, slot: number): number {
    return set | (1 << slot);
  }

  remove(set: number, slot: number): number {
    return set & ~(1 << slot);
  }
}

/** Returns the fastest set representation for this number of slots. */
export function slotSets(slots: number): SlotSets {
  return slots <= mostSmallSlots ? new BitSets() : new Bags(slots);
}
