/**
 * Reads and replaces the contents of a real data directory. In grading the lab does this as root, while other
 * processes of the submission may be changing the directory. So every path has the form
 * `/proc/self/fd/<directory>/<name>`, and no call follows a symlink in `<name>`.
 *
 * The calls are synchronous. A power cut takes hundreds, and each would otherwise wait for a turn of a busy event loop.
 */
import * as fs from 'node:fs';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { DirectoryState, zeroPage, type FileState } from './record/directory-state.ts';
import type { Inodes } from './record/event-interpreter.ts';
import { recordBytesMax } from './record/operation-log.ts';
import {
  pageBytes,
  rootDirectory,
  type Attributes,
  type Change,
  type FileId,
  type Name,
} from './record/operation.ts';

const { O_RDONLY, O_WRONLY, O_CREAT, O_EXCL, O_DIRECTORY, O_NOFOLLOW, O_NONBLOCK } = fs.constants;

const chunkBytes = 1_024 * pageBytes;
const zeroChunk = Buffer.alloc(chunkBytes);
/** The limit on the total length of the files. It is higher than the record's, because holes take no memory. */
const lengthMax = 16 * recordBytesMax;
/** Bounds the time to list a directory. */
const entriesMax = 100_000;

/** How long the calls may keep the event loop from other work. */
const sliceMs = 10;

interface OpenFile extends Disposable {
  readonly fd: number;
}

/** Returns a function to await between calls, which yields to the event loop once in each slice. */
function timeSlices(): () => Promise<void> {
  let endMs = performance.now() + sliceMs;
  return async () => {
    if (performance.now() < endMs) return;
    await nextTurn();
    endMs = performance.now() + sliceMs;
  };
}

interface RealState {
  readonly state: DirectoryState;
  readonly inodes: Inodes;
}

/** Reads a directory into memory. Sockets and pipes are left out, because they store nothing. */
export async function readState(directory: string): Promise<RealState> {
  using root = openDirectory(directory);
  const inodes: Inodes = new Map([[inodeOf(root), rootDirectory]]);
  const giveWay = timeSlices();
  const changes: Change[] = [];
  const total = { entries: 0, length: 0, bytes: 0 };
  const common = { index: 0, path: '', durableAt: 0, portablyDurableAt: 0 };
  const count = (what: keyof typeof total, amount: number): void => {
    total[what] += amount;
    if (total.entries > entriesMax || total.length > lengthMax || total.bytes > recordBytesMax)
      throw new Error('the data directory is too large to compare with the record');
  };

  async function readFile(path: string, file: FileId, length: number): Promise<void> {
    count('length', length);
    changes.push({ ...common, kind: 'truncate', file, length });
    using handle = open(path, O_RDONLY | O_NOFOLLOW | O_NONBLOCK);
    const chunk = Buffer.allocUnsafe(Math.min(length, chunkBytes));
    for (let start = 0; start < length; start += chunkBytes) {
      await giveWay();
      const bytesRead = fs.readSync(handle.fd, chunk, 0, chunk.length, start);
      // A preallocated log consists mostly of such chunks.
      if (chunk.equals(zeroChunk)) continue;
      for (let at = 0; at < bytesRead; at += pageBytes) {
        const page = chunk.subarray(at, Math.min(at + pageBytes, bytesRead));
        if (page.equals(zeroPage)) continue;
        count('bytes', pageBytes);
        const bytes = Buffer.from(page);
        changes.push({
          ...common,
          kind: 'write',
          file,
          offset: start + at,
          bytes,
          isOverwrite: false,
          isCall: true,
        });
      }
    }
  }

  async function readEntry(path: string, to: Name, status: fs.BigIntStats): Promise<void> {
    const known = inodes.get(`${status.ino}`);
    if (known !== undefined) return void changes.push({ ...common, kind: 'link', file: known, to });
    const type = status.isFile() ? 'file' : status.isDirectory() ? 'directory' : 'symlink';
    if (type === 'symlink' && !status.isSymbolicLink()) return;
    const file = inodes.size;
    inodes.set(`${status.ino}`, file);
    const target = type === 'symlink' && { target: fs.readlinkSync(path) };
    const attributes = {
      mode: Number(status.mode) & 0o7777,
      owner: `${status.uid}:${status.gid}`,
      modifiedUs: Number(status.mtimeNs / 1_000n),
    };
    changes.push({ ...common, kind: 'create', file, to, created: { type, ...attributes, ...target } });
    if (type === 'file') await readFile(path, file, Number(status.size));
    if (type !== 'directory') return;
    using handle = openDirectory(path);
    await readEntries(handle, file);
    changes.push({ ...common, kind: 'attributes', file, attributes });
  }

  async function readEntries(handle: OpenFile, id: FileId): Promise<void> {
    for (const name of fs.readdirSync(pathIn(handle, ''))) {
      await giveWay();
      count('entries', 1);
      const path = pathIn(handle, name);
      await readEntry(path, { directory: id, name }, fs.lstatSync(path, { bigint: true }));
    }
  }

  await readEntries(root, rootDirectory);
  return { state: DirectoryState.empty.after(changes), inodes };
}

/**
 * Replaces the contents of a directory with `state`, and returns the new inode numbers. The directory itself
 * keeps its mode and its owner.
 * @param owners the real owner for each owner in `state`. Other files get the directory's owner.
 */
export async function writeState(
  directory: string,
  state: DirectoryState,
  owners: ReadonlyMap<Attributes['owner'], Attributes['owner']>,
): Promise<Inodes> {
  const entries = state.list();
  // The lab may be root, and must not give a program of the node more rights than the node has.
  const privileged = entries.find(({ file }) => file.type === 'file' && (file.mode & 0o6000) !== 0);
  if (privileged !== undefined) throw new Error(`${JSON.stringify(privileged.path)} is setuid or setgid`);
  using root = openDirectory(directory);
  using handles = new DisposableStack();
  const giveWay = timeSlices();
  await removeEntries(root, giveWay);
  const rootStatus = fs.fstatSync(root.fd);
  const inodes: Inodes = new Map([[inodeOf(root), rootDirectory]]);
  const directories = new Map([['', root]]);
  const unfinished: Parameters<typeof finish>[] = [];
  const written = new Map<FileId, string>();

  function ownerOf({ owner }: FileState): [uid: number, gid: number] {
    const [uid = rootStatus.uid, gid = rootStatus.gid] = owners.get(owner)?.split(':').map(Number) ?? [];
    return [uid, gid];
  }

  function finish(handle: OpenFile, id: FileId, file: FileState): void {
    fs.fchownSync(handle.fd, ...ownerOf(file));
    fs.fchmodSync(handle.fd, file.mode);
    fs.futimesSync(handle.fd, ...timesOf(file));
    inodes.set(inodeOf(handle), id);
  }

  for (const { path: relative, id, file } of entries) {
    await giveWay();
    const nameStart = relative.lastIndexOf('/') + 1;
    const path = pathIn(directories.get(relative.slice(0, nameStart)) ?? root, relative.slice(nameStart));
    const firstName = written.get(id);
    written.set(id, path);
    if (firstName !== undefined) fs.linkSync(firstName, path);
    else if (file.type === 'symlink') {
      fs.symlinkSync(file.target ?? '', path);
      fs.lchownSync(path, ...ownerOf(file));
      fs.lutimesSync(path, ...timesOf(file));
      inodes.set(`${fs.lstatSync(path, { bigint: true }).ino}`, id);
    } else if (file.type === 'directory') {
      fs.mkdirSync(path, 0o700);
      const handle = handles.use(openDirectory(path));
      directories.set(`${relative}/`, handle);
      unfinished.push([handle, id, file]);
    } else {
      using handle = open(path, O_WRONLY | O_CREAT | O_EXCL, 0o600);
      await writeContents(handle, file, giveWay);
      finish(handle, id, file);
    }
  }
  // A directory may be read-only, and each new entry changes its time.
  for (const each of unfinished) finish(...each);
  return inodes;
}

/** Returns the access and modification times in seconds, as strings, because Node ignores a negative number. */
function timesOf({ modifiedUs = Date.now() * 1_000 }: FileState): [string, string] {
  // A double holds the time only roughly, and Node rounds it down.
  const seconds = `${(modifiedUs + (modifiedUs % 1e6 === 0 ? 0 : 0.5)) / 1e6}`;
  return [seconds, seconds];
}

/** Writes each run of consecutive pages with one call, up to the end of a chunk. */
async function writeContents(
  handle: OpenFile,
  { pages, length }: FileState,
  giveWay: () => Promise<void>,
): Promise<void> {
  const beginsChunk = (page: number): boolean => (page * pageBytes) % chunkBytes === 0;
  for (const first of pages.keys()) {
    if (pages.has(first - 1) && !beginsChunk(first)) continue;
    await giveWay();
    const run: Buffer[] = [];
    for (let page = pages.get(first); page !== undefined; page = pages.get(first + run.length)) {
      run.push(page);
      if (beginsChunk(first + run.length)) break;
    }
    const bytesWritten = fs.writevSync(handle.fd, run, first * pageBytes);
    if (bytesWritten < run.length * pageBytes)
      throw new Error('there is no space left for the data directory');
  }
  fs.ftruncateSync(handle.fd, length);
}

async function removeEntries(directory: OpenFile, giveWay: () => Promise<void>): Promise<void> {
  for (const entry of fs.readdirSync(pathIn(directory, ''), { withFileTypes: true, encoding: 'buffer' })) {
    await giveWay();
    // A name need not be valid UTF-8.
    const path = Buffer.concat([Buffer.from(pathIn(directory, '')), entry.name]);
    if (entry.isDirectory()) {
      using handle = openDirectory(path);
      fs.fchmodSync(handle.fd, 0o700);
      await removeEntries(handle, giveWay);
      fs.rmdirSync(path);
    } else fs.unlinkSync(path);
  }
}

function open(path: string | Buffer, flags: number, mode?: number): OpenFile {
  const fd = fs.openSync(path, flags, mode);
  return { fd, [Symbol.dispose]: () => fs.closeSync(fd) };
}

function openDirectory(path: string | Buffer): OpenFile {
  return open(path, O_RDONLY | O_DIRECTORY | O_NOFOLLOW);
}

function pathIn(directory: OpenFile, name: string): string {
  return `/proc/self/fd/${directory.fd}/${name}`;
}

function inodeOf({ fd }: OpenFile): string {
  return `${fs.fstatSync(fd, { bigint: true }).ino}`;
}
