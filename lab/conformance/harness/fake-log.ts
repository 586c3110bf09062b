/** The log of a node that the lab plays: entries behind a snapshot, or from the first one on. */
import type { AppendEntries, LogEntry } from '../../formats/history/rpc.ts';
import type { Position } from '../../check/invariants/term-log.ts';

export class FakeLog {
  #base: Position = { index: 0, term: 0 };
  #entries: readonly LogEntry[];

  constructor(entries: readonly LogEntry[] = []) {
    this.#entries = entries;
  }

  /** The same log, or its part up to `end`. */
  copy(end = this.last.index): FakeLog {
    const copy = new FakeLog(this.#entries.slice(0, end - this.#base.index));
    copy.#base = this.#base;
    return copy;
  }

  /** The place behind which its entries begin. */
  get base(): Position {
    return this.#base;
  }

  get last(): Position {
    const { term } = this.#entries.at(-1) ?? this.#base;
    return { index: this.#base.index + this.#entries.length, term };
  }

  /** Undefined if the log ends before, or begins later. */
  termAt(index: number): number | undefined {
    return index === this.#base.index ? this.#base.term : this.#entries[index - this.#base.index - 1]?.term;
  }

  /** The entries from `from` on. */
  since(from: number): readonly LogEntry[] {
    return this.#entries.slice(Math.max(0, from - this.#base.index - 1));
  }

  /** Whether it has the entry that those of an append follow on. */
  precedes({ prevLogIndex, prevLogTerm }: AppendEntries): boolean {
    return this.termAt(prevLogIndex) === prevLogTerm;
  }

  /** The append in which a leader of `term` sends `count` of the entries behind `previous`. */
  appendOf(term: number, previous: number, count: number, leaderCommit: number): AppendEntries {
    const place = { prevLogIndex: previous, prevLogTerm: this.termAt(previous) ?? 0 };
    const entries = this.since(previous + 1).slice(0, count);
    return { type: 'AppendEntries', term, ...place, entries, leaderCommit };
  }

  /** Has these entries, and no others. */
  clear(entries: readonly LogEntry[]): void {
    this.#base = { index: 0, term: 0 };
    this.#entries = entries;
  }

  /** Puts entries behind the place `previous`. Only one that conflicts makes room for them (Raft, figure 2). */
  put(previous: number, entries: readonly LogEntry[]): void {
    const differs = entries.findIndex((entry, at) => this.termAt(previous + 1 + at) !== entry.term);
    if (differs < 0) return;
    const kept = previous + differs - this.#base.index;
    this.#entries = [...this.#entries.slice(0, kept), ...entries.slice(differs)];
  }

  /** Begins behind a snapshot, and keeps the entries that follow it here (Raft, figure 13). */
  install(snapshot: Position): void {
    const follows = this.termAt(snapshot.index) === snapshot.term ? this.since(snapshot.index + 1) : [];
    this.#base = snapshot;
    this.#entries = follows;
  }
}
