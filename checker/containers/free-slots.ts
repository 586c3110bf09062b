/**
 * Tracks the time slots in which a queue can have been empty ("free" slots), using a union-find structure.
 */
export class FreeSlots {
  /**
   * A free slot links to itself, and an occupied slot links to a later slot. Following the links leads to the
   * next free slot.
   */
  readonly #next: Int32Array;

  constructor(never: number) {
    this.#next = new Int32Array(never + 2);
    for (let slot = 0; slot < this.#next.length; slot++) this.#next[slot] = slot;
  }

  /** Marks the slots strictly between `from` and `to` as occupied. */
  take(from: number, to: number): void {
    for (let slot = from + 1; slot < to; slot++) {
      slot = this.first(slot);
      if (slot < to) this.#next[slot] = slot + 1;
    }
  }

  /** Returns the first free slot at or after this one. */
  first(slot: number): number {
    let root = slot;
    for (let next = this.#next[root] ?? 0; next !== root; next = this.#next[root] ?? 0) {
      // Path halving.
      root = this.#next[root] = this.#next[next] ?? 0;
    }
    return root;
  }
}
