/** The log of a fake peer: the entries after its snapshot, if it has one. */
import type { AppendEntries, LogEntry } from '../../formats/history/rpc.ts';
import type { Position } from '../../check/invariants/term-log.ts';

export class FakeLog {
  #base: Position = { index: 0, term: 0 };
  #entries: readonly LogEntry[];

  constructor(entries: readonly LogEntry[] = []) {
    this.#entries = entries;
  }

  /** Returns a copy, truncated after index `end`. */
  copy(end = this.last.index): FakeLog {
    const copy = new FakeLog(this.#entries.slice(0, end - this.#base.index));
    copy.#base = this.#base;
    return copy;
  }

  /** The index and term of the last entry that the snapshot covers. Both are 0 if there is no snapshot. */
  get base(): Position {
    return this.#base;
  }

  /** The entries after the snapshot. Every change of the log replaces this array. */
  get entries(): readonly LogEntry[] {
    return this.#entries;
  }

  get last(): Position {
    const { term } = this.#entries.at(-1) ?? this.#base;
    return { index: this.#base.index + this.#entries.length, term };
  }

  /** The last entry of the snapshot, followed by the last entry of each term after the snapshot. */
  get outline(): Position[] {
    const positions = this.#entries.map(({ term }, at) => ({ index: this.#base.index + at + 1, term }));
    return [this.#base, ...positions.filter(({ term }, at) => positions[at + 1]?.term !== term)];
  }

  /** Returns undefined if the index is beyond the end of the log or before `base`. */
  termAt(index: number): number | undefined {
    return index === this.#base.index ? this.#base.term : this.#entries[index - this.#base.index - 1]?.term;
  }

  /** Returns the entries starting at index `from`. */
  since(from: number): readonly LogEntry[] {
    return this.#entries.slice(Math.max(0, from - this.#base.index - 1));
  }

  /**
   * Returns whether the request passes the consistency check of AppendEntries. The entries in the snapshot are
   * committed, so they match the log of every leader.
   */
  matches({ prevLogIndex, prevLogTerm }: AppendEntries): boolean {
    const isInSnapshot = this.#base.index > 0 && prevLogIndex <= this.#base.index;
    return isInSnapshot || this.termAt(prevLogIndex) === prevLogTerm;
  }

  /** Returns an AppendEntries with up to `count` entries after index `previous`. */
  appendOf(term: number, previous: number, count: number, leaderCommit: number): AppendEntries {
    const place = { prevLogIndex: previous, prevLogTerm: this.termAt(previous) ?? 0 };
    const entries = this.since(previous + 1).slice(0, count);
    return { type: 'AppendEntries', term, ...place, entries, leaderCommit };
  }

  /** Replaces the whole log, including the snapshot, with `entries`. */
  clear(entries: readonly LogEntry[]): void {
    this.#base = { index: 0, term: 0 };
    this.#entries = entries;
  }

  /**
   * Stores entries after index `previous`. Existing entries are deleted only if they conflict (Raft, figure
   * 2).
   */
  put(previous: number, entries: readonly LogEntry[]): void {
    const differs = entries.findIndex(
      (entry, at) => previous + at >= this.#base.index && this.termAt(previous + 1 + at) !== entry.term,
    );
    if (differs < 0) return;
    const kept = previous + differs - this.#base.index;
    this.#entries = [...this.#entries.slice(0, kept), ...entries.slice(differs)];
  }

  /**
   * Installs a snapshot. If the log contains the snapshot's last entry, the entries after that entry are
   * retained (Raft, figure 13).
   */
  install(snapshot: Position): void {
    const follows = this.termAt(snapshot.index) === snapshot.term ? this.since(snapshot.index + 1) : [];
    this.#base = snapshot;
    this.#entries = follows;
  }
}
