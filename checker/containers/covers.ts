/** A segment tree that counts the intervals covering each position, and finds uncovered positions. */
export class Covers {
  readonly #leaves: number;
  /**
   * One count per tree node. The number of intervals that cover a position is the sum of the counts on the
   * path from its leaf to the root. Counts are kept as high in the tree as possible: siblings with counts 2
   * and 3 become 0 and 1, and their parent gains 2. So a node with a positive count has no uncovered position
   * below it.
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
