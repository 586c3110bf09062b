/** The in-memory log. It holds the entries after the snapshot, and tracks which were submitted to storage. */
import { assert } from './assert.ts';
import type { Entry, Payload, Position } from './entry.ts';
import type { LogIndex, Term } from './ids.ts';
import { entryBytes } from './entry.ts';

export interface UnsavedChanges {
  readonly truncateFrom: LogIndex | null;
  readonly entries: readonly Entry[];
}

export class Log {
  #base: Position;
  #entries: Entry[];
  /** The last index submitted to storage. The write may still be in flight. */
  #submittedIndex: LogIndex;
  #truncateFrom: LogIndex | null = null;

  /**
   * @param base the last index and term of the snapshot, or index 0 and term 0 if there is no snapshot.
   * @param entries the persisted entries after `base`.
   */
  constructor(base: Position, entries: readonly Entry[]) {
    this.#base = base;
    this.#entries = [...entries];
    this.#submittedIndex = base.index + entries.length;
    let previous = base;
    for (const entry of entries) {
      assert(
        entry.index === previous.index + 1,
        () => `entry ${entry.index} directly follows entry ${previous.index}`,
      );
      assert(entry.term >= previous.term, () => `terms in the log never decrease (index ${entry.index})`);
      previous = entry;
    }
  }

  /** The index and term of the entry just before the first entry in this log. */
  get base(): Position {
    return this.#base;
  }

  get last(): Position {
    const entry = this.#entries.at(-1);
    return entry === undefined ? this.#base : { index: entry.index, term: entry.term };
  }

  get lastIndex(): LogIndex {
    return this.#base.index + this.#entries.length;
  }

  /** The last index submitted to storage. */
  get submittedIndex(): LogIndex {
    return this.#submittedIndex;
  }

  /** Returns the term at `index`, or undefined if that entry is compacted or beyond the end of the log. */
  termAt(index: LogIndex): Term | undefined {
    if (index === this.#base.index) return this.#base.term;
    return this.#entries[index - this.#base.index - 1]?.term;
  }

  payloadAt(index: LogIndex): Payload | undefined {
    return this.#entries[index - this.#base.index - 1]?.payload;
  }

  /**
   * Returns the entries from index `from` to index `upTo` inclusive, stopping early at a total size of
   * `maxBytes`. The first entry is always included, even if it is larger than `maxBytes`.
   */
  slice(from: LogIndex, upTo: LogIndex, maxBytes: number): readonly Entry[] {
    assert(from > this.#base.index, () => `entry ${from} is not compacted (base ${this.#base.index})`);
    let end = from - this.#base.index - 1;
    const start = end;
    const limit = Math.min(upTo - this.#base.index, this.#entries.length);
    let bytes = 0;
    for (let entry = this.#entries[end]; entry !== undefined && end < limit; entry = this.#entries[end]) {
      bytes += entryBytes(entry);
      if (end > start && bytes > maxBytes) break;
      end += 1;
    }
    return end > start ? this.#entries.slice(start, end) : [];
  }

  append(entry: Entry): void {
    const { index, term } = this.last;
    assert(entry.index === index + 1, () => `entry ${entry.index} directly follows entry ${index}`);
    assert(
      entry.term >= term,
      () => `terms in the log never decrease (${entry.term} after ${term} at ${entry.index})`,
    );
    this.#entries.push(entry);
  }

  /** Deletes the entries at and after `from`. The caller must ensure that none of them is committed. */
  truncate(from: LogIndex): void {
    assert(from > this.#base.index && from <= this.lastIndex, `the truncation index (${from}) is in the log`);
    this.#entries.length = from - this.#base.index - 1;
    if (from <= this.#submittedIndex) {
      this.#submittedIndex = from - 1;
      this.#truncateFrom = Math.min(this.#truncateFrom ?? from, from);
    }
  }

  /** Discards the entries up to `index`, which a snapshot covers. */
  compact(index: LogIndex): void {
    if (index <= this.#base.index) return;
    const term = this.termAt(index);
    assert(
      term !== undefined && index <= this.#submittedIndex,
      `the compaction index (${index}) was submitted to storage`,
    );
    this.#entries = this.#entries.slice(index - this.#base.index);
    this.#base = { index, term };
  }

  /**
   * Discards the whole log and restarts it after `base`, the last index and term of an installed snapshot.
   */
  restore(base: Position): void {
    this.#base = base;
    this.#entries = [];
    this.#submittedIndex = base.index;
    this.#truncateFrom = base.index + 1;
  }

  /**
   * Returns the last index at or below `index` whose term is at most `term`. The arguments describe an entry
   * in another node's log, and the two logs cannot match beyond the returned index. This lets leader and
   * follower skip whole terms when they search for their common prefix (Raft §5.3; `findConflictByTerm` in
   * etcd).
   *
   * Example, with the terms of two logs from figure 7, and entries written as index@term:
   *
   *     index       1 2 3 4 5 6 7 8 9 10
   *     leader      1 1 1 4 4 5 5 6 6 6
   *     follower    1 1 1 4 4 4 4
   *
   * The leader sends the entries after 10@6, which the follower does not have. The follower calls this method
   * with 10@6 and rejects with the hint 7@4. The leader calls it with 7@4: its entries 6 and 7 have term 5, so
   * the logs match at most up to 5@4. They do match there, so the follower accepts the next append, which
   * starts after 5@4 and replaces the follower's entries 6 and 7.
   */
  agreesAtMost({ index, term }: Position): LogIndex {
    let candidate = Math.min(index, this.lastIndex);
    while (candidate > this.#base.index && (this.termAt(candidate) ?? 0) > term) candidate -= 1;
    return candidate;
  }

  /** Returns the changes that were not yet submitted to storage, and marks them as submitted. */
  takeUnsaved(): UnsavedChanges {
    const entries = this.#entries.slice(this.#submittedIndex - this.#base.index);
    const truncateFrom = this.#truncateFrom;
    this.#submittedIndex = this.lastIndex;
    this.#truncateFrom = null;
    return { truncateFrom, entries };
  }

  hasUnsaved(): boolean {
    return this.#submittedIndex < this.lastIndex || this.#truncateFrom !== null;
  }
}
