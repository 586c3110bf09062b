/** The node's stable storage: a file of JSON records, one per line. */
import { closeSync, existsSync, fsyncSync, openSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { DATA } from './settings.ts';
import type { JournalRecord } from './types.ts';

const PATH = join(DATA, 'journal');

export class Journal {
  /** The records of earlier processes, oldest first. */
  readonly records: readonly JournalRecord[];
  #file: number;

  constructor() {
    const content = existsSync(PATH) ? readFileSync(PATH, 'utf8') : '';
    // Drop a write that a crash interrupted: its last line has no newline, or parts of it read as zeros. It
    // was never flushed, so nothing depends on it.
    const [intact = ''] = content.split('\0', 1);
    const lines = intact.split('\n').slice(0, -1);
    this.records = lines.map((line) => JSON.parse(line) as JournalRecord);
    // If the last process was killed before its flush, its records can be read but are not on disk.
    this.#file = replaceFile(this.records);
  }

  /** Passes a record to the operating system. It now survives a crash, but not a power cut. */
  append(record: JournalRecord): void {
    write(this.#file, [record]);
  }

  /** Returns when all records are on disk. */
  flush(): void {
    fsyncSync(this.#file);
  }

  /** Replaces all records, and flushes. A power cut leaves either the old records or the new ones. */
  rewrite(records: readonly JournalRecord[]): void {
    closeSync(this.#file);
    this.#file = replaceFile(records);
  }
}

/** Returns the new file, which is still open. */
function replaceFile(records: readonly JournalRecord[]): number {
  const file = openSync(`${PATH}.new`, 'w');
  write(file, records);
  fsyncSync(file);
  renameSync(`${PATH}.new`, PATH);
  const folder = openSync(DATA, 'r');
  fsyncSync(folder); // flush the directory too, or the rename may be lost
  closeSync(folder);
  return file;
}

function write(file: number, records: readonly JournalRecord[]): void {
  writeFileSync(file, records.map((record) => `${JSON.stringify(record)}\n`).join(''));
}
