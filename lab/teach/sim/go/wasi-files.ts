/** The file functions of WASI, on the file system of `node-files.ts`. */
import { posix } from 'node:path';
import type { ModuleMemory } from './module-memory.ts';
import { errno, type NodeFile, type NodeFiles } from './node-files.ts';

/** The descriptors below `rootFd` are the standard streams. `idleFd` is `idle` in the bridge's package `host`. */
const rootFd = 3;
const idleFd = 4;
/** About the default of Linux, so that a node that leaks descriptors fails as it would there. */
const openFilesMax = 1_000;
const pathBytesMax = 1_024;
const fileType = { device: 2, folder: 3, regular: 4 };
const openFlag = { create: 1, folder: 2, exclusive: 4, truncate: 8 };
const fdFlag = { append: 1, nonBlocking: 4 };
/** The sizes and offsets of WASI's types `filestat` and `dirent`. */
const filestat = { bytes: 64, type: 16, size: 32 };
const dirent = { bytes: 24, nameLength: 16, type: 20 };

interface Handle {
  readonly file: NodeFile;
  readonly path: string;
  readonly appends: boolean;
  offset: number;
}

/** A folder's descriptor, and the address and length of a path that is relative to it. */
type PathArguments = [folder: number, at: number, length: number];
type LookupArguments = [folder: number, lookupFlags: number, at: number, length: number];
type OpenArguments = [...LookupArguments, flags: number, bigint, bigint, fdFlags: number, result: number];
/** The arguments of a read or write at a given offset. */
type OffsetArguments = [fd: number, vector: number, count: number, offset: bigint, result: number];

/** @param isIdle whether a read of the idle file succeeds */
export function fileFunctions(memory: ModuleMemory, files: NodeFiles, isIdle: () => boolean) {
  const open = new Map<number, Handle>(
    files.streams.map((file, fd) => [fd, { file, path: '', appends: false, offset: 0 }]),
  );
  let lastFd = idleFd;
  const withHandle = (fd: number, use: (handle: Handle) => number): number => {
    const handle = open.get(fd);
    return handle === undefined ? errno.badFile : use(handle);
  };
  const withPath = ([fd, at, length]: PathArguments, use: (path: string) => number): number =>
    length > pathBytesMax
      ? errno.nameTooLong
      : use(posix.resolve('/', open.get(fd)?.path ?? '', memory.text(at, length)).slice(1));
  const stat = (at: number, file: NodeFile | undefined): number => {
    if (file === undefined) return errno.noFile;
    memory.bytes.fill(0, at, at + filestat.bytes)[at + filestat.type] = fileType[file.kind];
    return memory.result(at + filestat.size, file.size());
  };
  const write = (file: NodeFile, data: Buffer, offset: number, written: number): number =>
    file.write(data, offset) || memory.result(written, data.length);

  function openPath(path: string, flags: number, appends: boolean, result: number): number {
    const has = (flag: keyof typeof openFlag): boolean => (flags & openFlag[flag]) !== 0;
    if (open.size >= openFilesMax) return errno.tooManyFiles;
    const error = has('create') ? files.create(path, 'regular') : 0;
    if (error !== 0 && (error !== errno.exists || has('exclusive'))) return error;
    const file = files.find(path);
    if (file === undefined) return errno.noFile;
    if (has('folder') && file.kind !== 'folder') return errno.notFolder;
    if (has('truncate')) file.resize(0);
    open.set(++lastFd, { file, path, appends, offset: 0 });
    return memory.result(result, lastFd);
  }

  /** Each entry starts with the position of the next one. Go asks again for an entry that was cut off. */
  function listFolder(path: string, first: number): Buffer {
    const entries = files.list(path).map((name, position) => {
      const entry = Buffer.concat([Buffer.alloc(dirent.bytes), Buffer.from(name)]);
      entry.writeUInt32LE(position + 1);
      entry.writeUInt32LE(entry.length - dirent.bytes, dirent.nameLength);
      entry[dirent.type] = fileType[files.find(posix.join(path, name))?.kind ?? 'regular'];
      return entry;
    });
    return Buffer.concat(entries.slice(first));
  }

  return {
    fd_prestat_get: (fd: number, at: number) =>
      fd === rootFd ? memory.result(at, 0) + memory.result(at + 4, '/'.length) : errno.badFile,
    fd_prestat_dir_name: (_fd: number, at: number) => {
      memory.bytes.write('/', at);
      return 0;
    },
    fd_fdstat_get: (fd: number, at: number) => {
      memory.bytes.fill(0, at, at + 24)[at + 2] = fd === idleFd ? fdFlag.nonBlocking : 0;
      const kind = open.get(fd)?.file.kind;
      if (kind !== undefined) memory.bytes[at] = fileType[kind];
      return 0;
    },
    path_open: (...[fd, , at, length, flags, , , fdFlags, result]: OpenArguments) =>
      withPath([fd, at, length], (path) => openPath(path, flags, (fdFlags & fdFlag.append) !== 0, result)),
    fd_close: (fd: number) => (open.delete(fd) ? 0 : errno.badFile),
    path_create_directory: (...path: PathArguments) => withPath(path, (name) => files.create(name, 'folder')),
    path_remove_directory: (...path: PathArguments) => withPath(path, (name) => files.remove(name, 'folder')),
    path_unlink_file: (...path: PathArguments) => withPath(path, (name) => files.remove(name, 'regular')),
    path_rename: (...[fd, at, length, ...target]: [...PathArguments, ...PathArguments]) =>
      withPath([fd, at, length], (from) => withPath(target, (to) => files.rename(from, to))),
    path_filestat_get: (...[fd, , at, length, result]: [...LookupArguments, number]) =>
      withPath([fd, at, length], (path) => stat(result, files.find(path))),
    fd_filestat_get: (fd: number, at: number) => withHandle(fd, ({ file }) => stat(at, file)),
    fd_readdir: (...[fd, at, length, first, result]: OffsetArguments) =>
      withHandle(fd, ({ file, path }) =>
        file.kind === 'folder'
          ? memory.result(result, listFolder(path, Number(first)).copy(memory.slice(at, length)))
          : errno.notFolder,
      ),
    fd_seek: (fd: number, distance: bigint, whence: number, result: number) =>
      withHandle(fd, (handle) => {
        const offset = ([0, handle.offset, handle.file.size()][whence] ?? NaN) + Number(distance);
        if (!Number.isSafeInteger(offset) || offset < 0) return errno.invalid;
        handle.offset = offset;
        memory.bytes.writeBigUInt64LE(BigInt(offset), result);
        return 0;
      }),
    fd_read: (fd: number, vector: number, _count: number, read: number) => {
      if (fd === idleFd) return isIdle() ? memory.result(read, 1) : errno.again;
      return withHandle(fd, (handle) => {
        const length = handle.file.read(memory.vector(vector), handle.offset);
        handle.offset += length;
        return memory.result(read, length);
      });
    },
    fd_pread: (...[fd, vector, , offset, read]: OffsetArguments) =>
      withHandle(fd, ({ file }) => memory.result(read, file.read(memory.vector(vector), Number(offset)))),
    fd_write: (fd: number, vector: number, _count: number, written: number) =>
      withHandle(fd, (handle) => {
        const data = memory.vector(vector);
        const offset = handle.appends ? handle.file.size() : handle.offset;
        handle.offset = offset + data.length;
        return write(handle.file, data, offset, written);
      }),
    fd_pwrite: (...[fd, vector, , offset, written]: OffsetArguments) =>
      withHandle(fd, ({ file }) => write(file, memory.vector(vector), Number(offset), written)),
    fd_filestat_set_size: (fd: number, size: bigint) =>
      withHandle(fd, ({ file }) => file.resize(Number(size))),
    fd_sync: (fd: number) =>
      withHandle(fd, ({ file }) => {
        file.flush();
        return 0;
      }),
  };
}
