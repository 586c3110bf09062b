/**
 * Sets of slots represented as numbers: a bit set for up to 32 slots, otherwise the number of an interned
 * set.
 */
import { Bags, emptyBag } from './bags.ts';

/** JavaScript's bitwise operators work on 32 bits. */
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

/** @param slots the number of slots. */
export function slotSets(slots: number): SlotSets {
  return slots <= mostSmallSlots ? new BitSets() : new Bags(slots);
}
