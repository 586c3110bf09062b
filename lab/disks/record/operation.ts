/** The file operations that the recorder observes in a node's data directory. */

export const pageBytes = 4_096;

/** Identifies a file, directory or symlink under all its names. Unlike an inode number, it is never reused. */
export type FileId = number;

/** The data directory itself. */
export const rootDirectory: FileId = 0;

export type FileType = 'file' | 'directory' | 'symlink';

export interface Attributes {
  /** The permissions, with the setuid, setgid and sticky bits. */
  readonly mode: number;
  /** `uid:gid`, as the node sees them. */
  readonly owner?: string | undefined;
  /** The modification time, in microseconds since 1970. */
  readonly modifiedUs?: number | undefined;
}

/** The bytes of a file from `from` up to `to`. */
export interface Range {
  readonly from: number;
  readonly to: number;
}

export const wholeFile: Range = { from: 0, to: Infinity };

/** A directory entry. */
export interface Name {
  readonly directory: FileId;
  readonly name: string;
}

interface Common {
  /** The position in the record. It keeps counting when earlier operations are dropped. */
  readonly index: number;
  readonly file: FileId;
  /**
   * The file's path at the time of the call, relative to the data directory, whose own path is `.`. The path
   * of a file that has lost its name ends in ` (deleted)`.
   */
  readonly path: string;
}

/** Says when a change can no longer be lost. Both fields are `Infinity` until then. */
interface Durability {
  /** The index of the flush that makes the change durable on ext4 (`data=ordered,noauto_da_alloc`). */
  durableAt: number;
  /** The index of the flush that makes the change durable on every file system, by `man 2 fsync`. */
  portablyDurableAt: number;
}

/** Creates, adds, moves or removes a name. ext4 makes these changes durable in order, through its journal. */
export interface NameChange extends Common, Durability {
  readonly kind: 'create' | 'link' | 'rename' | 'remove';
  /** The name that the file loses. */
  readonly from?: Name;
  /** The name that the file gets. A file that is created with `O_TMPFILE` gets none. */
  readonly to?: Name;
  /** The path of `to`, for `link` and `rename`. */
  readonly newPath?: string;
  /** The file that had the name `to` and gets the name `from`, for a rename with `RENAME_EXCHANGE`. */
  readonly exchanged?: FileId;
  /** Set for `create`. `target` is the content of a symlink. */
  readonly created?: Attributes & { readonly type: FileType; readonly target?: string };
}

/** Sets a file's mode, owner or times. It goes through the journal too. */
export interface AttributeChange extends Common, Durability {
  readonly kind: 'attributes';
  readonly attributes: Attributes;
}

/** Sets a file's length, by `truncate`, `O_TRUNC` or `fallocate`. It goes through the journal too. */
export interface Truncate extends Common, Durability, Pick<Attributes, 'modifiedUs'> {
  readonly kind: 'truncate';
  readonly length: number;
}

export interface FileWrite extends Common, Durability, Pick<Attributes, 'modifiedUs'> {
  readonly kind: 'write';
  readonly offset: number;
  readonly bytes: Buffer;
  /** Whether the write changes only pages that are already on the disk. ext4 needs no journal for it. */
  readonly isOverwrite: boolean;
  /**
   * False for a store into mapped memory, which is recorded just before the next flush, and for a punched
   * hole. A `CallFault` neither counts nor affects those.
   */
  readonly isCall: boolean;
  /** The ranges that were flushed while the rest of the write was not, each with the index of its flush. */
  flushedParts?: readonly (Range & { readonly at: number })[];
}

/** A flush that has succeeded. `sync` flushes all files, and its `file` is the data directory. */
export interface Flush extends Common {
  readonly kind: 'flush';
  readonly call: 'fsync' | 'fdatasync' | 'msync' | 'sync' | 'O_SYNC' | 'O_DSYNC';
  /** Set for `msync` and for synchronous writes, which flush only some pages of the file. */
  readonly range?: Range | undefined;
}

/** A call that the lab made fail, shortened or blocked. A shortened write follows as a `Write`. */
export interface Injection extends Common {
  readonly kind: 'injection';
  readonly call: 'write' | 'flush';
  readonly effect: 'fail' | 'shorten' | 'shorten-then-fail' | 'block';
  readonly range?: Flush['range'];
}

export type JournalChange = NameChange | AttributeChange | Truncate;
export type Change = JournalChange | FileWrite;
export type FileOperation = Change | Flush | Injection;

export function isChange(operation: FileOperation): operation is Change {
  return operation.kind !== 'flush' && operation.kind !== 'injection';
}

/** Whether `write` survives whenever `change` does. ext4 writes a file's last page with its new length. */
export function carries(change: Change, write: Change): boolean {
  return (
    change.kind === 'truncate' &&
    write.kind === 'write' &&
    write.file === change.file &&
    write.index < change.index
  );
}

/** Returns the part of a write that is in `range`. It may have no bytes. */
export function partOf(write: FileWrite, { from, to }: Range): FileWrite {
  const { offset, bytes } = write;
  const part = bytes.subarray(Math.max(0, from - offset), Math.max(0, to - offset));
  return { ...write, offset: Math.max(offset, from), bytes: part };
}

/** Returns what is left of a change that a power cut at `point` loses. */
export function remainsOfLost(change: Change, point: number): FileWrite[] {
  if (change.kind !== 'write') return [];
  return (change.flushedParts ?? []).filter(({ at }) => at < point).map((range) => partOf(change, range));
}

/** Returns the numbers of the pages that a write touches. */
export function pagesOf({ offset, bytes }: Pick<FileWrite, 'offset' | 'bytes'>): number[] {
  const first = Math.floor(offset / pageBytes);
  const count = Math.ceil((offset + bytes.length) / pageBytes) - first;
  return Array.from({ length: count }, (_, page) => first + page);
}
