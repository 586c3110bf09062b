/** A log as far as rules look at it: the term of each entry, kept as runs of equal terms. */

/** A place in a log. Index and term name an entry and everything before it (Raft §5.3). */
export interface Position {
  readonly index: number;
  readonly term: number;
}

/** Whether a log that ends at `one` is at least as up to date as one that ends at `other` (Raft §5.4.1). */
export function isUpToDate(one: Position, other: Position): boolean {
  return one.term > other.term || (one.term === other.term && one.index >= other.index);
}

export class TermLog {
  #base: Position;
  #last: number;
  /** The first entry of each term, in order. */
  #runs: Position[] = [];

  constructor(base: Position) {
    this.#base = base;
    this.#last = base.index;
  }

  /** The place that the known part of the log follows on. */
  get base(): Position {
    return this.#base;
  }

  get lastIndex(): number {
    return this.#last;
  }

  get last(): Position {
    return { index: this.#last, term: this.termAt(this.#last) ?? 0 };
  }

  /** Undefined if the log ends before `index`, or its term is not known any more. */
  termAt(index: number): number | undefined {
    // Index 0 has term 0; elsewhere that says that nobody knows.
    if (index === this.#base.index) return this.#base.term > 0 || index === 0 ? this.#base.term : undefined;
    if (index < this.#base.index || index > this.#last) return undefined;
    // A binary search for the number of runs that begin at or before the index.
    let [low, high] = [0, this.#runs.length];
    while (low < high) {
      const middle = (low + high) >>> 1;
      if ((this.#runs[middle]?.index ?? Infinity) <= index) low = middle + 1;
      else high = middle;
    }
    return this.#runs[low - 1]?.term;
  }

  append(term: number): void {
    this.#last += 1;
    if (this.#runs.at(-1)?.term !== term) this.#runs.push({ index: this.#last, term });
  }

  /** Cuts everything off from `index` on. */
  truncate(index: number): void {
    if (index > this.#last) return;
    this.#last = Math.max(this.#base.index, index - 1);
    while ((this.#runs.at(-1)?.index ?? 0) > this.#last) this.#runs.pop();
  }

  /** A snapshot takes the place of everything. */
  restore(base: Position): void {
    this.#base = base;
    this.#last = base.index;
    this.#runs = [];
  }

  copy(): TermLog {
    const copy = new TermLog(this.#base);
    copy.#last = this.#last;
    copy.#runs = [...this.#runs];
    return copy;
  }
}
