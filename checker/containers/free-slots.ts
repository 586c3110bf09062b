/**
 * A union-find structure that tracks when a queue might have been empty. Time is divided into numbered slots.
 * A slot is "occupied" if the queue certainly held an element then, and "free" otherwise.
 */
export class FreeSlots {
  /**
   * Links that lead to the next free slot. A free slot points to itself, and an occupied slot points to a
   * later slot.
   */
  readonly #next: Int32Array;

  constructor(never: number) {
    this.#next = new Int32Array(never + 2);
    for (let slot = 0; slot < this.#next.length; slot++) this.#next[slot] = slot;
  }

  /** Records that the queue held an element in all time slots strictly between `from` and `to`. */
  take(from: number, to: number): void {
    for (let slot = from + 1; slot < to; slot++) {
      slot = this.first(slot);
      if (slot < to) this.#next[slot] = slot + 1;
    }
  }

  /** Returns the first free slot at or after `slot`. */
  first(slot: number): number {
    let root = slot;
    for (let next = this.#next[root] ?? 0; next !== root; next = this.#next[root] ?? 0) {
      // Link to the grandparent, which speeds up later lookups (union-find path halving).
      root = this.#next[root] = this.#next[next] ?? 0;
    }
    return root;
  }
}
