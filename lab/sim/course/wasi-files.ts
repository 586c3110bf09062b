/**
 * The file functions of WASI. A node sees only its data folder, which is in memory. Some solutions create a
 * log file elsewhere. What they write to it counts as printed.
 */
import { posix } from 'node:path';
import type { DiskFailure } from '../../formats/plan/plan.ts';
import type { GuestMemory } from './guest-memory.ts';
import { dataFolder, type DiskFile, type MemoryDisk } from './memory-disk.ts';

export const errno = {
  again: 6,
  badFile: 8,
  tooManyFiles: 33,
  noFile: 44,
  noSpace: 51,
  unsupported: 52,
  readOnly: 69,
};
const codeOf = (failure: DiskFailure | undefined): number =>
  failure === undefined ? 0 : failure === 'full' ? errno.noSpace : errno.readOnly;

/** The descriptors below `rootFd` are the standard streams. `idleFd` is `idle` in the bridge's package `host`. */
const rootFd = 3;
const idleFd = 4;
const openFilesMax = 1_000;
/** Go writes the rest of a longer text with further calls. */
const printBytesMax = 2 ** 16;
const fileType = { folder: 3, regular: 4 };
const openFlag = { create: 1, truncate: 8 };
const fdFlag = { append: 1, nonBlocking: 4 };

export interface FileHost {
  readonly disk: MemoryDisk;
  print(bytes: Buffer): void;
  /** Called when a file's contents have become durable. */
  flushed(data: Uint8Array): void;
}

/** @param isIdle whether a read of the idle file succeeds */
export function fileFunctions(memory: GuestMemory, host: FileHost, isIdle: () => boolean) {
  const { disk } = host;
  /** `file` is undefined for a folder or a log file. */
  const open = new Map<number, { readonly file: DiskFile | undefined; offset: number }>();
  const folders = new Set(['.', dataFolder]);
  let lastFd = idleFd;
  const pathAt = (at: number, length: number): string => posix.normalize(memory.text(at, length));
  const stat = (at: number, file: DiskFile | undefined): number => {
    memory.bytes.fill(0, at, at + 64)[at + 16] = file === undefined ? fileType.folder : fileType.regular;
    return memory.result(at + 32, file?.data.length ?? 0);
  };
  const write = (file: DiskFile, data: Buffer, offset: number, written: number): number =>
    codeOf(disk.write(file, Math.max(file.data.length, offset + data.length), data, offset)) ||
    memory.result(written, data.length);
  const withFile = (fd: number, use: (file: DiskFile) => number): number => {
    const file = open.get(fd)?.file;
    return file === undefined ? 0 : use(file);
  };

  return {
    fd_prestat_get: (fd: number, at: number) =>
      fd === rootFd ? memory.result(at, 0) + memory.result(at + 4, '/'.length) : errno.badFile,
    fd_prestat_dir_name: (_fd: number, at: number) => {
      memory.bytes.write('/', at);
      return 0;
    },
    fd_fdstat_get: (fd: number, at: number) => {
      memory.bytes.fill(0, at, at + 24)[at + 2] = fd === idleFd ? fdFlag.nonBlocking : 0;
      if (open.has(fd)) memory.bytes[at] = fileType.regular;
      return 0;
    },
    path_open: (...[, , at, length, flags, , , fdFlags, result]: PathOpenArguments) => {
      const path = pathAt(at, length);
      let file = disk.files.get(path);
      if (open.size >= openFilesMax) return errno.tooManyFiles;
      if (file === undefined && !folders.has(path)) {
        if ((flags & openFlag.create) === 0) return errno.noFile;
        if (path.startsWith(`${dataFolder}/`) && (file = disk.create(path)) === undefined)
          return errno.noSpace;
      }
      if (file !== undefined && (flags & openFlag.truncate) !== 0) disk.write(file, 0);
      open.set(++lastFd, { file, offset: (fdFlags & fdFlag.append) === 0 ? 0 : (file?.data.length ?? 0) });
      return memory.result(result, lastFd);
    },
    fd_close: (fd: number) => (open.delete(fd) ? 0 : errno.badFile),
    path_create_directory: (_fd: number, at: number, length: number) => {
      if (folders.size >= openFilesMax) return errno.noSpace;
      folders.add(pathAt(at, length));
      return 0;
    },
    path_filestat_get: (...[, , at, length, result]: [number, number, number, number, number]) => {
      const path = pathAt(at, length);
      return disk.files.has(path) || folders.has(path) ? stat(result, disk.files.get(path)) : errno.noFile;
    },
    fd_filestat_get: (fd: number, at: number) => stat(at, open.get(fd)?.file),
    path_rename: (...[, at, length, , toAt, toLength]: [number, number, number, number, number, number]) => {
      const file = disk.files.get(pathAt(at, length));
      if (file === undefined) return errno.noFile;
      disk.files.delete(pathAt(at, length));
      disk.remove(pathAt(toAt, toLength));
      disk.files.set(pathAt(toAt, toLength), file);
      return 0;
    },
    path_unlink_file: (_fd: number, at: number, length: number) =>
      disk.remove(pathAt(at, length)) ? 0 : errno.noFile,
    path_remove_directory: () => errno.noFile,
    fd_read: (fd: number, vector: number, _count: number, read: number) => {
      if (fd === idleFd) return isIdle() ? memory.result(read, 1) : errno.again;
      const handle = open.get(fd);
      if (handle?.file === undefined) return memory.result(read, 0);
      const into = memory.vector(vector);
      const data = handle.file.data.subarray(handle.offset, handle.offset + into.length);
      into.set(data);
      handle.offset += data.length;
      return memory.result(read, data.length);
    },
    fd_write: (fd: number, vector: number, _count: number, written: number) => {
      const [handle, data] = [open.get(fd), memory.vector(vector)];
      if (handle?.file === undefined) {
        host.print(data.subarray(0, printBytesMax));
        return memory.result(written, Math.min(data.length, printBytesMax));
      }
      handle.offset += data.length;
      return write(handle.file, data, handle.offset - data.length, written);
    },
    fd_pwrite: (...[fd, vector, , offset, written]: [number, number, number, bigint, number]) => {
      const file = open.get(fd)?.file;
      return file === undefined ? errno.badFile : write(file, memory.vector(vector), Number(offset), written);
    },
    fd_filestat_set_size: (fd: number, size: bigint) =>
      withFile(fd, (file) => codeOf(disk.write(file, Number(size)))),
    fd_sync: (fd: number) =>
      withFile(fd, (file) => {
        file.flushed = file.data;
        host.flushed(file.data);
        return 0;
      }),
  };
}

type PathOpenArguments = [
  ...[folder: number, lookupFlags: number, path: number, length: number, flags: number],
  ...[rights: bigint, inheritedRights: bigint, fdFlags: number, result: number],
];
