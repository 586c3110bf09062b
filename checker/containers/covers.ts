/** A segment tree that counts the intervals covering each position, and finds uncovered positions. */
export class Covers {
  readonly #leaves: number;
  /**
   * The count of each tree node. Summing the counts from a leaf up to the root gives the number of intervals
   * that cover the leaf's position. After an update, the smaller count of two siblings is subtracted from
   * both and added to their parent. So a position is uncovered iff all counts on its path are 0.
   */
  readonly #counts: Int32Array;

  /** @param counts the initial number of intervals that cover each position. */
  constructor(counts: Int32Array) {
    this.#leaves = 2 ** Math.ceil(Math.log2(counts.length));
    this.#counts = new Int32Array(2 * this.#leaves);
    this.#counts.set(counts, this.#leaves);
    for (let node = this.#leaves - 1; node > 0; node--) this.#lift(node);
  }

  /** Adds `count` to the positions in `[from, to)`. */
  add(from: number, to: number, count: number): void {
    if (from >= to) return;
    let [low, high] = [from + this.#leaves, to + this.#leaves];
    for (; low < high; low >>= 1, high >>= 1) {
      if (low % 2 === 1) this.#add(low++, count);
      if (high % 2 === 1) this.#add(--high, count);
    }
    for (let node = (from + this.#leaves) >> 1; node > 0; node >>= 1) this.#lift(node);
    for (let node = (to - 1 + this.#leaves) >> 1; node > 0; node >>= 1) this.#lift(node);
  }

  /** Returns the first uncovered position at or after `from`. One must exist. */
  firstFree(from: number): number {
    let covered = 0;
    for (let node = from + this.#leaves; node > 0; node >>= 1) if (this.#isOver(node)) covered = node;
    if (covered === 0) return from;
    // Move right through the tree until a node has an uncovered position.
    let node = covered;
    do {
      while (node % 2 === 1) node >>= 1;
      node++;
    } while (this.#isOver(node));
    while (node < this.#leaves) node = this.#isOver(2 * node) ? 2 * node + 1 : 2 * node;
    return node - this.#leaves;
  }

  #isOver(node: number): boolean {
    return (this.#counts[node] ?? 0) > 0;
  }

  #add(node: number, count: number): void {
    this.#counts[node] = (this.#counts[node] ?? 0) + count;
  }

  #lift(node: number): void {
    const both = Math.min(this.#counts[2 * node] ?? 0, this.#counts[2 * node + 1] ?? 0);
    if (both === 0) return;
    this.#add(2 * node, -both);
    this.#add(2 * node + 1, -both);
    this.#add(node, both);
  }
}
