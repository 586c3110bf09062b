/**
 * The file system that one incarnation of a node sees. All of it is in memory. The data folder is the node's
 * disk. Everything else lasts for only one incarnation: the usual devices and folders, and the files that
 * the code creates there. Those are mostly logs, so what is written to them also counts as printed.
 */
import { posix } from 'node:path';
import type { DiskFailure } from '../../../formats/plan/plan.ts';
import { dataFolder, type DiskFile, type MemoryDisk } from '../machine/memory-disk.ts';

/** WASI's error numbers. 0 means success. */
export const errno = {
  again: 6,
  badFile: 8,
  exists: 20,
  invalid: 28,
  isFolder: 31,
  tooManyFiles: 33,
  nameTooLong: 37,
  noFile: 44,
  noSpace: 51,
  unsupported: 52,
  notFolder: 54,
  notEmpty: 55,
  readOnly: 69,
  otherDevice: 75,
};

export const homeFolder = 'home/raft';
export const workingFolder = `${homeFolder}/work`;
/** The bridge's package `datafiles` writes each of the student's data files here first, which prints nothing. */
const unpacking = 'tmp/raft-lab-unpacking';

export interface FileHost {
  readonly disk: MemoryDisk;
  print(bytes: Buffer): void;
  /** Called when a file's contents have become durable. */
  flushed(data: Uint8Array): void;
}

export interface NodeFile {
  readonly kind: 'folder' | 'device' | 'regular';
  size(): number;
  /** Returns the number of bytes that were read. */
  read(into: Buffer, offset: number): number;
  /** Returns an error number, as does `resize`. */
  write(data: Buffer, offset: number): number;
  resize(length: number): number;
  flush(): void;
}

const nullDevice: NodeFile = {
  kind: 'device',
  size: () => 0,
  read: () => 0,
  write: () => 0,
  resize: () => 0,
  flush: () => undefined,
};
const folder: NodeFile = { ...nullDevice, kind: 'folder', write: () => errno.isFolder };

/** Stops a node that creates files in a loop. It leaves room for folders and debug logs beside the data files. */
const entriesMax = 1_000;
/** A file outside the data folder stops growing at these limits, although writes succeed and are printed. */
const keptBytesMax = { perFile: 4 * 2 ** 20, inAll: 32 * 2 ** 20 };
const printBytesMax = 2 ** 16;

const codeOf = (failure: DiskFailure | undefined): number =>
  failure === undefined ? 0 : failure === 'full' ? errno.noSpace : errno.readOnly;
const isOnDisk = (path: string): boolean => path.startsWith(`${dataFolder}/`);
const parentOf = (path: string): string => posix.dirname(`/${path}`).slice(1);

/** Paths are normalized, and have no slash at either end. Methods that change something return an error number. */
export class NodeFiles {
  /** Standard input, output and error. */
  readonly streams: readonly NodeFile[];
  readonly #host: FileHost;
  /** Everything but the files of the disk. */
  readonly #entries = new Map<string, NodeFile>([['', folder]]);
  #keptBytes = 0;

  constructor(host: FileHost, fillRandomly: (bytes: Buffer) => void) {
    this.#host = host;
    // Not a device, because loggers take a device for a terminal, and then print colours.
    const output: NodeFile = { ...nullDevice, kind: 'regular', write: (data) => this.#print(data) };
    const source = (fill: (bytes: Buffer) => void): NodeFile => ({
      ...nullDevice,
      read(into) {
        fill(into);
        return into.length;
      },
    });
    this.streams = [nullDevice, output, output];
    const devices = [
      [nullDevice, ['dev/null', 'dev/stdin', 'dev/fd/0', 'proc/self/fd/0']],
      [output, ['dev/stdout', 'dev/stderr', 'dev/tty', 'dev/fd/1', 'dev/fd/2']],
      [output, ['proc/self/fd/1', 'proc/self/fd/2']],
      [source((bytes) => bytes.fill(0)), ['dev/zero']],
      [source(fillRandomly), ['dev/random', 'dev/urandom']],
      [folder, [dataFolder, workingFolder, 'tmp', 'var/tmp']],
    ] as const;
    for (const [file, paths] of devices) for (const path of paths) this.#add(path, file);
  }

  find(path: string): NodeFile | undefined {
    const file = this.#host.disk.files.get(path);
    return file === undefined ? this.#entries.get(path) : this.#diskFile(file);
  }

  /** Returns the sorted names in a folder. */
  list(path: string): string[] {
    return [...this.#entries.keys(), ...this.#host.disk.files.keys()]
      .filter((other) => other !== '' && parentOf(other) === path)
      .map((other) => posix.basename(other))
      .toSorted();
  }

  create(path: string, kind: 'folder' | 'regular'): number {
    if (this.find(path) !== undefined) return errno.exists;
    if (kind === 'regular' && isOnDisk(path))
      return this.#host.disk.create(path) === undefined ? errno.noSpace : 0;
    return this.#add(path, kind === 'folder' ? folder : this.#printedFile());
  }

  remove(path: string, kind: 'folder' | 'regular'): number {
    const file = this.find(path);
    if (file === undefined) return errno.noFile;
    if (file !== folder && kind === 'folder') return errno.notFolder;
    if (file === folder && kind !== 'folder') return errno.isFolder;
    if (file === folder && this.list(path).length > 0) return errno.notEmpty;
    if (!this.#host.disk.remove(path)) this.#entries.delete(path);
    return 0;
  }

  rename(from: string, to: string): number {
    const { disk } = this.#host;
    if (this.find(from) === undefined) return errno.noFile;
    if (isOnDisk(from) !== isOnDisk(to)) return errno.otherDevice;
    if (to.startsWith(`${from}/`)) return errno.invalid;
    if (from === to) return 0;
    if (this.find(to) === folder) return errno.exists;
    this.remove(to, 'regular');
    move(this.#entries, from, to);
    move(disk.files, from, to);
    return 0;
  }

  /** Missing parents are created, because the code may expect a folder that exists on its author's machine. */
  #add(path: string, file: NodeFile): number {
    const parent = this.#entries.get(parentOf(path));
    if (parent !== undefined && parent !== folder) return errno.notFolder;
    const error = parent === undefined ? this.#add(parentOf(path), folder) : 0;
    if (error !== 0) return error;
    if (this.#entries.size >= entriesMax) return errno.noSpace;
    this.#entries.set(path, file);
    return 0;
  }

  #print(data: Buffer): 0 {
    for (let at = 0; at < data.length; at += printBytesMax)
      this.#host.print(data.subarray(at, at + printBytesMax));
    return 0;
  }

  #diskFile(file: DiskFile): NodeFile {
    const host = this.#host;
    return {
      kind: 'regular',
      size: () => file.data.length,
      read: (into, offset) => copy(file.data, offset, into),
      write: (data, offset) =>
        codeOf(host.disk.write(file, Math.max(file.data.length, offset + data.length), data, offset)),
      resize: (length) => codeOf(host.disk.write(file, length)),
      flush() {
        file.flushed = file.data;
        host.flushed(file.data);
      },
    };
  }

  #printedFile(): NodeFile {
    let [bytes, size] = [new Uint8Array(), 0];
    const resize = (length: number): 0 => {
      if (length > bytes.length) {
        const capacity = 2 ** Math.ceil(Math.log2(length));
        const keptBytes = this.#keptBytes + capacity - bytes.length;
        if (capacity > keptBytesMax.perFile || keptBytes > keptBytesMax.inAll) return 0;
        const grown = new Uint8Array(capacity);
        grown.set(bytes);
        [bytes, this.#keptBytes] = [grown, keptBytes];
      }
      bytes.fill(0, length, size);
      size = length;
      return 0;
    };
    const file: NodeFile = {
      ...nullDevice,
      kind: 'regular',
      size: () => size,
      read: (into, offset) => copy(bytes.subarray(0, size), offset, into),
      write: (data, offset) => {
        resize(Math.max(size, offset + data.length));
        if (offset + data.length <= size) bytes.set(data, offset);
        return this.#entries.get(unpacking) === file ? 0 : this.#print(data);
      },
      resize,
    };
    return file;
  }
}

function copy(from: Uint8Array, offset: number, into: Buffer): number {
  const data = from.subarray(offset, offset + into.length);
  into.set(data);
  return data.length;
}

/** Renames a path, and all paths below it. */
function move<File>(files: Map<string, File>, from: string, to: string): void {
  for (const [path, file] of [...files]) {
    if (!`${path}/`.startsWith(`${from}/`)) continue;
    files.delete(path);
    files.set(to + path.slice(from.length), file);
  }
}
