/**
 * The crash model: it decides which flush makes each change durable. On ext4 (`data=ordered,noauto_da_alloc`):
 * - A flush keeps the writes to its file that ended before the flush began. `msync` and a synchronous write
 *   keep only the pages in their range.
 * - Changes of names, lengths and attributes go through the journal in order. Every flush commits it, except
 *   an `fdatasync` of a file in which only flushed pages were overwritten.
 * - A truncation that survives keeps the earlier writes to its file.
 * - After a failed flush, Linux treats the file's pages as clean, so a later flush does not write them. They
 *   count as dirty again once the file is written again.
 */
import type { DirectoryState } from './directory-state.ts';
import {
  carries,
  pageBytes,
  pagesOf,
  partOf,
  wholeFile,
  type Change,
  type FileId,
  type Flush,
  type JournalChange,
  type Range,
  type FileWrite,
} from './operation.ts';

interface FileStatus {
  /** The directory in which the file last got a name. */
  parent?: FileId | undefined;
  /** The index of the last operation that created the file or set its length, unless it has been flushed. */
  reshapedAt?: number | undefined;
  flushedLength: number;
  readonly flushedPages: Set<number>;
  unflushed: FileWrite[];
  /** The writes whose flush has failed. */
  abandoned: FileWrite[];
}

export class Durability {
  readonly #files = new Map<FileId, FileStatus>();
  /** The journal's changes that are not durable on ext4. */
  #journal: JournalChange[] = [];
  /** The journal's changes that `man 2 fsync` does not guarantee yet. */
  #notPortable: JournalChange[] = [];

  /** @param base what is on the disk before the first change */
  constructor(base: DirectoryState) {
    for (const [id, { length, pages }] of base.files)
      this.#files.set(id, {
        flushedLength: length,
        flushedPages: new Set(pages.keys()),
        unflushed: [],
        abandoned: [],
      });
  }

  isOverwrite(write: Pick<FileWrite, 'file' | 'offset' | 'bytes'>): boolean {
    const { flushedLength, flushedPages } = this.#status(write.file);
    return (
      write.offset + write.bytes.length <= flushedLength &&
      pagesOf(write).every((page) => flushedPages.has(page))
    );
  }

  add(change: Change): void {
    const file = this.#status(change.file);
    if (change.kind === 'write') {
      for (const write of [...file.abandoned.splice(0), change]) file.unflushed.push(write);
      return;
    }
    this.#journal.push(change);
    this.#notPortable.push(change);
    if (change.kind === 'attributes') return;
    if (change.kind === 'truncate' || change.kind === 'create') file.reshapedAt = change.index;
    if (change.kind !== 'truncate') file.parent = change.to?.directory ?? file.parent;
    else if (change.length < file.flushedLength) {
      file.flushedLength = change.length;
      for (const page of file.flushedPages)
        if (page * pageBytes >= change.length) file.flushedPages.delete(page);
    }
  }

  /** @param begunAt the index that the next operation had when the flush began */
  flush(flush: Pick<Flush, 'file' | 'call' | 'index' | 'range'>, begunAt: number): void {
    const { file, call, index, range = wholeFile } = flush;
    const isCovered = (change: Change): boolean => change.index < begunAt;
    const flushed = call === 'sync' ? [...this.#files.values()] : [this.#status(file)];
    let commitsJournal = flushesAttributes(call);
    for (const status of flushed) {
      if ((status.reshapedAt ?? Infinity) < begunAt) [commitsJournal, status.reshapedAt] = [true, undefined];
      for (const write of status.unflushed.filter((it) => isCovered(it) && overlaps(it, range))) {
        commitsJournal ||= !write.isOverwrite;
        markFlushed(write, range, index);
        const part = partOf(write, range);
        status.flushedLength = Math.max(status.flushedLength, part.offset + part.bytes.length);
        for (const page of pagesOf(part)) status.flushedPages.add(page);
      }
      status.unflushed = status.unflushed.filter(({ portablyDurableAt }) => portablyDurableAt === Infinity);
    }
    const ancestors = this.#ancestorsOf(file);
    const guaranteed = this.#notPortable.filter(
      (change) => isCovered(change) && (call === 'sync' || isGuaranteed(change, flush, ancestors)),
    );
    for (const change of guaranteed) markPortable(change, index);
    this.#notPortable = this.#notPortable.filter(({ portablyDurableAt }) => portablyDurableAt === Infinity);
    // The journal is durable up to its last durable change.
    const end = commitsJournal ? begunAt : (guaranteed.at(-1)?.index ?? -1) + 1;
    this.#commitJournal(end, index);
  }

  failFlush({ file: id, range = wholeFile }: Pick<Flush, 'file' | 'range'>): void {
    const file = this.#status(id);
    file.abandoned = [...file.abandoned, ...file.unflushed.filter((write) => overlaps(write, range))];
    file.unflushed = file.unflushed.filter((write) => !overlaps(write, range));
  }

  /** Drops the changes before `index`, which are durable, and the files that `keeps` rejects. */
  forget(index: number, keeps: (file: FileId) => boolean): void {
    const isKept = (change: Change): boolean => change.index >= index;
    this.#journal = this.#journal.filter(isKept);
    this.#notPortable = this.#notPortable.filter(isKept);
    for (const [id, file] of this.#files) {
      if (!keeps(id)) this.#files.delete(id);
      [file.unflushed, file.abandoned] = [file.unflushed.filter(isKept), file.abandoned.filter(isKept)];
    }
  }

  #commitJournal(end: number, flush: number): void {
    for (const change of this.#journal) {
      if (change.index >= end) break;
      markDurable(change, flush);
      if (change.kind !== 'truncate') continue;
      for (const write of this.#status(change.file).unflushed)
        if (carries(change, write)) markDurable(write, flush);
    }
    this.#journal = this.#journal.filter(({ index }) => index >= end);
  }

  /** Returns the file itself and the directories above it. */
  #ancestorsOf(file: FileId): ReadonlySet<FileId> {
    const ancestors = new Set([file]);
    for (const id of ancestors) ancestors.add(this.#files.get(id)?.parent ?? id);
    return ancestors;
  }

  #status(id: FileId): FileStatus {
    const status = this.#files.get(id) ?? {
      flushedLength: 0,
      flushedPages: new Set(),
      unflushed: [],
      abandoned: [],
    };
    this.#files.set(id, status);
    return status;
  }
}

/**
 * Whether a flush of `file` makes the change durable on every file system. `man 2 fsync` does not guarantee
 * that a flushed new file keeps its name, but ext4, XFS and Btrfs all keep it.
 */
function isGuaranteed(
  change: JournalChange,
  { file, call }: Pick<Flush, 'file' | 'call'>,
  ancestors: ReadonlySet<FileId>,
): boolean {
  if (change.kind === 'attributes') return change.file === file && flushesAttributes(call);
  if (change.kind === 'truncate') return change.file === file;
  if (change.kind === 'create' && ancestors.has(change.file)) return true;
  return change.to?.directory === file || change.from?.directory === file;
}

function flushesAttributes(call: Flush['call']): boolean {
  return call === 'fsync' || call === 'sync' || call === 'O_SYNC';
}

function overlaps({ offset, bytes }: FileWrite, { from, to }: Range): boolean {
  return offset < to && from < offset + bytes.length;
}

/** Marks the part of a write that is in `range` as durable, and the write itself once all its pages are. */
function markFlushed(write: FileWrite, range: Range, flush: number): void {
  const parts = [...(write.flushedParts ?? []), { ...range, at: flush }];
  const isFlushed = (page: number): boolean =>
    parts.some(({ from, to }) => from <= page * pageBytes && page * pageBytes < to);
  if (pagesOf(write).every(isFlushed)) markPortable(write, flush);
  else if (!write.flushedParts?.some(({ from, to }) => from <= range.from && range.to <= to))
    write.flushedParts = parts;
}

function markDurable(change: Change, flush: number): void {
  change.durableAt = Math.min(change.durableAt, flush);
}

function markPortable(change: Change, flush: number): void {
  change.portablyDurableAt = flush;
  markDurable(change, flush);
}
