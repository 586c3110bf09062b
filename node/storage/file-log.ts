/**
 * The write-ahead log, as append-only files named `log/0000000001.log` and so on. One flush is in flight at a
 * time, and all writes queued meanwhile share the next flush (group commit).
 */
import { assert } from '../core/assert.ts';
import type { LogBase, LogWrite } from '../core/effects.ts';
import type { HardState, Snapshot } from '../core/entry.ts';
import type { LogIndex } from '../core/ids.ts';
import { ByteWriter } from '../encoding/bytes.ts';
import { createAtomically, type Disk, type DiskFile } from './disk.ts';
import { formatVersion, type LogRecord, readRecords, writeRecord } from './records.ts';
import { Recovery } from './recovery.ts';
import { SnapshotFiles } from './snapshot-files.ts';
import { type LogStorage, type OpenedStorage, StorageError, type StorageOptions } from './storage.ts';

const defaultFileBytesMax = 2 ** 24;
/**
 * After a compaction, a new log file is started if the current file has reached this fraction of the maximum
 * file size. The current file cannot be deleted while in use, so switching early frees its space sooner.
 */
const compactedShare = 1 / 64;
/** Retry interval for a write that failed because the disk is full. */
const fullRetryMs = 250;

interface QueuedWrite {
  readonly write: LogWrite;
  readonly done: () => void;
}

/** Opens and recovers the log in `directory`, or creates a new one. */
export async function openFileLog(options: StorageOptions): Promise<OpenedStorage> {
  const { disk } = options;
  const directory = `${options.directory}/log`;
  const snapshotDirectory = `${options.directory}/snapshots`;
  try {
    await disk.makeDirectory(directory);
    await disk.makeDirectory(snapshotDirectory);
    const snapshots = new SnapshotFiles(disk, snapshotDirectory);
    const recovery = new Recovery(options.node);
    let names = await logFiles(disk, directory);
    if (names.length === 0) {
      const base: LogBase = { position: { index: 0, term: 0 }, configuration: options.firstConfiguration };
      const hardState: HardState = { term: 0, votedFor: null, commit: 0 };
      const head = headOf(options.node, base, hardState);
      await (await createAtomically(disk, directory, fileName(1), head)).close();
      names = await logFiles(disk, directory);
    }
    const files: LogFile[] = [];
    for (const name of names) {
      const path = `${directory}/${name}`;
      const content = readRecords(path, await disk.read(path));
      if (content.torn && name !== names.at(-1)) {
        throw new StorageError(
          'damaged',
          `${path}, offset ${content.length}: the file ends in the middle of a record, and it is not the last file.`,
        );
      }
      recovery.replay(path, content.records);
      files.push({
        number: Number.parseInt(name, 10),
        length: content.length,
        lastIndex: lastIndexOf(content.records),
      });
    }
    const state = recovery.result(directory);
    const snapshot = state.base.index === 0 ? null : await snapshots.load(state.base);
    const last = files.pop();
    if (last === undefined) throw new Error('expected at least one log file');
    const handle = await disk.open(`${directory}/${fileName(last.number)}`, 'existing');
    await handle.truncate(last.length);
    // A killed process may have left data in the page cache that is readable but not yet durable.
    await Promise.all([
      handle.flush(),
      disk.flushDirectory(directory),
      disk.flushDirectory(options.directory),
    ]);
    await snapshots.keepOnly(state.base);
    const recovered = { ...state, snapshot };
    return { log: new FileLog(options, snapshots, handle, files, last, recovered), recovered };
  } catch (error) {
    if (error instanceof StorageError) throw error;
    throw new StorageError('unreadable', `The log in ${directory} cannot be used: ${String(error)}.`, {
      cause: error,
    });
  }
}

interface LogFile {
  readonly number: number;
  /** The offset at which the file's last durable record ends. */
  length: number;
  /** The highest entry index in the file, or 0 if it has no entries. */
  lastIndex: LogIndex;
}

class FileLog implements LogStorage {
  readonly #options: StorageOptions;
  readonly #directory: string;
  readonly #snapshots: SnapshotFiles;
  #handle: DiskFile;
  /** The files before the current one, oldest first. */
  readonly #fullFiles: LogFile[];
  #file: LogFile;
  /**
   * The latest log base (snapshot position) and hard state. Both are repeated at the start of each new file.
   */
  #base: LogBase;
  #hardState: HardState;
  #queue: QueuedWrite[] = [];
  /** The encoded records of the queued writes. */
  #records = new ByteWriter();
  #flushing: Promise<void> | null = null;
  #closing = false;

  constructor(
    options: StorageOptions,
    snapshots: SnapshotFiles,
    handle: DiskFile,
    fullFiles: LogFile[],
    file: LogFile,
    recovered: OpenedStorage['recovered'],
  ) {
    this.#options = options;
    this.#directory = `${options.directory}/log`;
    this.#snapshots = snapshots;
    this.#handle = handle;
    this.#fullFiles = fullFiles;
    this.#file = file;
    this.#base = { position: recovered.base, configuration: recovered.configuration };
    this.#hardState = recovered.hardState;
  }

  append(write: LogWrite, done: () => void): void {
    writeRecords(this.#records, write);
    this.#queue.push({ write, done });
    this.#flushing ??= this.#flush().catch((error: unknown) => {
      // After a failed flush the state of the disk is unknown, so the write must not be retried.
      this.#closing = true;
      this.#options.onFailure(error instanceof Error ? error : new Error(String(error)));
    });
  }

  saveSnapshot(snapshot: Snapshot): Promise<void> {
    return this.#snapshots.save(snapshot);
  }

  async #flush(): Promise<void> {
    while (this.#queue.length > 0 && !this.#closing) {
      const batch = this.#queue;
      const bytes = this.#records.finish();
      this.#queue = [];
      this.#records = new ByteWriter();
      if (bytes.length > 0) {
        if (!(await this.#writeRetryingWhileFull(bytes))) return;
        this.#file.length += bytes.length;
      }
      for (const { write } of batch) this.#note(write);
      for (const { done } of batch) done();
      if (bytes.length > 0) await this.#tidy(batch.some(({ write }) => write.base !== null));
    }
    this.#flushing = null;
  }

  /** Updates the cached base, hard state and last index after a write. */
  #note({ base, entries, hardState }: LogWrite): void {
    this.#base = base ?? this.#base;
    this.#hardState = hardState ?? this.#hardState;
    this.#file.lastIndex = Math.max(this.#file.lastIndex, entries.at(-1)?.index ?? 0);
  }

  /** Starts a new file if the current one is full, and removes the files that a compaction made obsolete. */
  async #tidy(compacted: boolean): Promise<void> {
    const { disk, fileBytesMax = defaultFileBytesMax } = this.#options;
    const limit = compacted ? fileBytesMax * compactedShare : fileBytesMax;
    if (this.#file.length >= limit && !(await this.#nextFile())) return;
    if (!compacted) return;
    const { index } = this.#base.position;
    // Remove the oldest files first. A newer file can contain a record that truncates entries of an older
    // file. If only the newer file were removed, recovery would bring those entries back.
    for (let file = this.#fullFiles[0]; file !== undefined; file = this.#fullFiles[0]) {
      if (file.lastIndex > index) break;
      await disk.remove(`${this.#directory}/${fileName(file.number)}`);
      this.#fullFiles.shift();
    }
    await this.#snapshots.removeBefore(this.#base.position);
  }

  /**
   * Appends to the current file, retrying while the disk is full. Returns false if the log is closed in the
   * meantime.
   */
  async #writeRetryingWhileFull(bytes: Uint8Array): Promise<boolean> {
    for (let full = false; ;) {
      try {
        await this.#handle.write(bytes, this.#file.length);
        if (full) this.#options.onFull(false);
        return true;
      } catch (error) {
        if (!isFull(error)) throw error;
        // Discard any partial write. It was never acknowledged.
        await this.#handle.truncate(this.#file.length);
        if (!full) this.#options.onFull(true);
        full = true;
        await this.#options.disk.sleep(fullRetryMs);
        if (this.#closing) return false;
      }
    }
  }

  /** Starts a new file. Returns false if the disk is full, in which case the current file stays in use. */
  async #nextFile(): Promise<boolean> {
    const number = this.#file.number + 1;
    const { disk, node } = this.#options;
    const head = headOf(node, this.#base, this.#hardState);
    try {
      const next = await createAtomically(disk, this.#directory, fileName(number), head);
      await this.#handle.close();
      this.#handle = next;
    } catch (error) {
      // Once the new file has its name, recovery would replay its hard state after that of the current file.
      if (!isFull(error) || (await disk.list(this.#directory)).includes(fileName(number))) throw error;
      return false;
    }
    this.#fullFiles.push(this.#file);
    this.#file = { number, length: head.length, lastIndex: 0 };
    return true;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    const flushing = this.#flushing;
    // Give queued writes time to reach the disk. The wait is limited, because a full disk would block
    // forever.
    if (flushing !== null) {
      await Promise.race([flushing, this.#options.disk.sleep(4 * fullRetryMs)]);
    }
    this.#closing = true;
    await this.#flushing;
    await this.#handle.close();
  }
}

/** Encodes the first records of a log file. */
function headOf(node: string, base: LogBase, hardState: HardState): Uint8Array {
  const writer = new ByteWriter();
  writeRecord(writer, { kind: 'file', version: formatVersion, node });
  writeRecords(writer, { base, truncateFrom: null, entries: [], hardState });
  return writer.finish();
}

function writeRecords(writer: ByteWriter, { base, truncateFrom, entries, hardState }: LogWrite): void {
  const isEmpty = base === null && truncateFrom === null && entries.length === 0;
  assert(isEmpty || hardState !== null, 'a write ends with the hard state');
  if (base !== null)
    writeRecord(writer, { kind: 'base', base: base.position, configuration: base.configuration });
  if (truncateFrom !== null) writeRecord(writer, { kind: 'truncate', from: truncateFrom });
  for (const entry of entries) writeRecord(writer, { kind: 'entry', entry });
  if (hardState !== null) writeRecord(writer, { kind: 'hard-state', hardState });
}

function lastIndexOf(records: readonly LogRecord[]): LogIndex {
  return records.reduce(
    (last, record) => (record.kind === 'entry' ? Math.max(last, record.entry.index) : last),
    0,
  );
}

function fileName(number: number): string {
  return `${String(number).padStart(10, '0')}.log`;
}

async function logFiles(disk: Disk, directory: string): Promise<string[]> {
  const names = await disk.list(directory);
  // A `.new` file is left over from an interrupted file creation, and holds no acknowledged data.
  for (const name of names) if (name.endsWith('.new')) await disk.remove(`${directory}/${name}`);
  return names.filter((name) => /^\d{10}\.log$/.test(name)).sort();
}

function isFull(error: unknown): boolean {
  return error instanceof Error && 'code' in error && (error.code === 'ENOSPC' || error.code === 'EDQUOT');
}
