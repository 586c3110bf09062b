/**
 * The part of a node's log that would survive a power cut right now. The invariant checks query it for every
 * message that the node sends, so it parses only the newly flushed bytes each time.
 */
import type { HardState, Position } from '@raft-lab/node/core/entry.ts';
import { readRecords, type LogRecord } from '@raft-lab/node/storage/records.ts';
import { StorageError } from '@raft-lab/node/storage/storage.ts';
import { TermLog } from '../../check/invariants/term-log.ts';
import { SimDirectory, SimFile } from './sim-files.ts';

export class DurableLog {
  #hardState: HardState = { term: 0, votedFor: null, commit: 0 };
  #base: Position = { index: 0, term: 0 };
  /** The entries in the log files. The oldest entries may also be covered by a snapshot. */
  #entries = new TermLog({ index: 0, term: 0 });
  readonly #root: SimDirectory;
  /** The log file that was read last, its name, and the offset up to which it was read. */
  #file: SimFile | undefined;
  #name = '';
  #readTo = 0;

  /** @param root the node's data directory. */
  constructor(root: SimDirectory) {
    this.#root = root;
    this.readNewRecords();
  }

  get hardState(): HardState {
    return this.#hardState;
  }

  get lastIndex(): number {
    return Math.max(this.#base.index, this.#entries.lastIndex);
  }

  /** Returns whether the entry is durable, either in the log or in a snapshot. */
  holds({ index, term }: Position): boolean {
    return index <= this.#base.index || this.#entries.termAt(index) === term;
  }

  /** Reads the new records after a flush of `file`. Only the newest log file can have any. */
  onFlush(file: SimFile): void {
    if (file === this.#file) this.#read(file);
  }

  /** Reads the records that were flushed since the last call, including those in new files. */
  readNewRecords(): void {
    const directory = this.#root.flushedNames.get('log');
    if (!(directory instanceof SimDirectory)) return;
    // The files are listed in order of creation.
    for (const [name, file] of directory.flushedNames) {
      if (!(file instanceof SimFile) || !name.endsWith('.log') || name < this.#name) continue;
      if (name !== this.#name) this.#readTo = 0;
      this.#name = name;
      this.#file = file;
      this.#read(file);
    }
  }

  #read(file: SimFile): void {
    try {
      const { records, length } = readRecords(this.#name, file.flushed(this.#readTo));
      this.#readTo += length;
      for (const record of records) this.#follow(record);
    } catch (error) {
      // A mutant may have corrupted the file. Nothing after the corrupt record is readable.
      if (!(error instanceof StorageError)) throw error;
    }
  }

  #follow(record: LogRecord): void {
    switch (record.kind) {
      case 'file':
        return;
      case 'base':
        this.#base = record.base;
        return;
      case 'entry':
        if (record.entry.index !== this.#entries.lastIndex + 1)
          this.#entries = new TermLog({ index: record.entry.index - 1, term: 0 });
        this.#entries.append(record.entry.term);
        return;
      case 'truncate':
        this.#entries.truncate(record.from);
        return;
      case 'hard-state':
        this.#hardState = record.hardState;
        return;
    }
  }
}
