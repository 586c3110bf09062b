/**
 * Tracks which prefix of the in-memory log is durable. A completed write does not always extend that prefix,
 * because the log may have been truncated while the write was in flight.
 */
import { assert } from './assert.ts';
import type { HardState } from './entry.ts';
import type { LogIndex, Term } from './ids.ts';

interface Write {
  readonly sequence: number;
  readonly term: Term;
  lastIndex: LogIndex;
  readonly snapshotIndex: LogIndex;
}

export class Durability {
  #sequence = 0;
  readonly #inFlight: Write[] = [];
  #index: LogIndex;
  #term: Term;
  #snapshotIndex: LogIndex;

  constructor(hardState: HardState, lastIndex: LogIndex, snapshotIndex: LogIndex = 0) {
    this.#index = lastIndex;
    this.#term = hardState.term;
    this.#snapshotIndex = snapshotIndex;
  }

  /** The highest index up to which the current in-memory log is durable. */
  get index(): LogIndex {
    return this.#index;
  }

  /** The persisted term. */
  get term(): Term {
    return this.#term;
  }

  /**
   * Index of the snapshot that a restart would recover from: the latest snapshot that the log on disk refers
   * to.
   */
  get snapshotIndex(): LogIndex {
    return this.#snapshotIndex;
  }

  /** Whether no write is in flight. */
  get idle(): boolean {
    return this.#inFlight.length === 0;
  }

  /**
   * Registers a write that will persist `term` and the log up to `lastIndex`, and returns its sequence
   * number.
   * @param snapshotIndex index of the snapshot that the write refers to, or 0 if there is none.
   */
  begin(term: Term, lastIndex: LogIndex, snapshotIndex: LogIndex = 0): number {
    this.#sequence += 1;
    this.#inFlight.push({ sequence: this.#sequence, term, lastIndex, snapshotIndex });
    return this.#sequence;
  }

  /**
   * Records that the entries from index `from` onward were deleted. A disk write that is already in flight
   * contains the deleted entries, not their replacements. When that write completes, the replacements must
   * therefore not count as durable, even if they have the same index and term.
   */
  truncated(from: LogIndex): void {
    this.#index = Math.min(this.#index, from - 1);
    for (const write of this.#inFlight) write.lastIndex = Math.min(write.lastIndex, from - 1);
  }

  /**
   * Records that a snapshot replaced the whole log. No index counts as durable until the log write that
   * refers to this snapshot completes.
   */
  restored(): void {
    this.#index = 0;
    for (const write of this.#inFlight) write.lastIndex = 0;
  }

  /** Records that the write with this sequence number and all earlier writes are durable. */
  persisted(sequence: number): void {
    assert(
      sequence <= this.#sequence,
      () => `write ${sequence} started before it completed (last write: ${this.#sequence})`,
    );
    for (let write = this.#inFlight[0]; write !== undefined; write = this.#inFlight[0]) {
      if (write.sequence > sequence) return;
      this.#inFlight.shift();
      this.#term = write.term;
      this.#index = Math.max(this.#index, write.lastIndex);
      this.#snapshotIndex = Math.max(this.#snapshotIndex, write.snapshotIndex);
    }
  }
}
