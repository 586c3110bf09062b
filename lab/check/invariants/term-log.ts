/** A log reduced to what the invariants need: the term of each entry, run-length encoded. */

/** A position in a log. An index and a term identify an entry and all entries before it (Raft §5.3). */
export interface Position {
  readonly index: number;
  readonly term: number;
}

/** Returns whether a log that ends at `last` is at least as up to date as a log that ends at `other` (Raft §5.4.1). */
export function isUpToDate(last: Position, other: Position): boolean {
  return last.term > other.term || (last.term === other.term && last.index >= other.index);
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

  /** The index and term of the entry that precedes the first known entry, such as the end of a snapshot. */
  get base(): Position {
    return this.#base;
  }

  get lastIndex(): number {
    return this.#last;
  }

  get last(): Position {
    return { index: this.#last, term: this.termAt(this.#last) ?? 0 };
  }

  /** Returns undefined if the log ends before `index`, or if the term at `index` is no longer known. */
  termAt(index: number): number | undefined {
    // Index 0 has term 0. At any other index, term 0 means that the term is unknown.
    if (index === this.#base.index) return this.#base.term > 0 || index === 0 ? this.#base.term : undefined;
    if (index < this.#base.index || index > this.#last) return undefined;
    // Binary search for the number of elements of `#runs` that start at or before the index.
    let low = 0;
    let high = this.#runs.length;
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

  /** Deletes the entries from `index` on. */
  truncate(index: number): void {
    if (index > this.#last) return;
    this.#last = Math.max(this.#base.index, index - 1);
    while ((this.#runs.at(-1)?.index ?? 0) > this.#last) this.#runs.pop();
  }

  /** Replaces the whole log with a snapshot that ends at `base`. */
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
