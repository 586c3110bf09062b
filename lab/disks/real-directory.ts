/**
 * Reads and replaces the contents of a real data directory. In grading the lab does this as root, while other
 * processes of the submission may be changing the directory. So every path has the form
 * `/proc/self/fd/<directory>/<name>`, and no call follows a symlink in `<name>`.
 */
import { constants, type BigIntStats } from 'node:fs';
import * as fs from 'node:fs/promises';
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

const { O_RDONLY, O_WRONLY, O_CREAT, O_EXCL, O_DIRECTORY, O_NOFOLLOW, O_NONBLOCK } = constants;

const chunkBytes = 1_024 * pageBytes;
const zeroChunk = Buffer.alloc(chunkBytes);
/** The limit on the total length of the files. It is higher than the record's, because holes take no memory. */
const lengthMax = 16 * recordBytesMax;
const entriesMax = 100_000;

interface RealState {
  readonly state: DirectoryState;
  readonly inodes: Inodes;
}

/** Reads a directory into memory. Sockets and pipes are left out, because they store nothing. */
export async function readState(directory: string): Promise<RealState> {
  await using root = await openDirectory(directory);
  const inodes: Inodes = new Map([[await inodeOf(root), rootDirectory]]);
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
    await using handle = await fs.open(path, O_RDONLY | O_NOFOLLOW | O_NONBLOCK);
    const chunk = Buffer.allocUnsafe(Math.min(length, chunkBytes));
    for (let start = 0; start < length; start += chunkBytes) {
      const { bytesRead } = await handle.read(chunk, 0, chunk.length, start);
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

  async function readEntry(path: string, to: Name, status: BigIntStats): Promise<void> {
    const known = inodes.get(`${status.ino}`);
    if (known !== undefined) return void changes.push({ ...common, kind: 'link', file: known, to });
    const type = status.isFile() ? 'file' : status.isDirectory() ? 'directory' : 'symlink';
    if (type === 'symlink' && !status.isSymbolicLink()) return;
    const file = inodes.size;
    inodes.set(`${status.ino}`, file);
    const target = type === 'symlink' && { target: await fs.readlink(path) };
    const attributes = {
      mode: Number(status.mode) & 0o7777,
      owner: `${status.uid}:${status.gid}`,
      modifiedUs: Number(status.mtimeNs / 1_000n),
    };
    changes.push({ ...common, kind: 'create', file, to, created: { type, ...attributes, ...target } });
    if (type === 'file') await readFile(path, file, Number(status.size));
    if (type !== 'directory') return;
    await using handle = await openDirectory(path);
    await readEntries(handle, file);
    changes.push({ ...common, kind: 'attributes', file, attributes });
  }

  async function readEntries(handle: fs.FileHandle, id: FileId): Promise<void> {
    for (const name of await fs.readdir(pathIn(handle, ''))) {
      count('entries', 1);
      const path = pathIn(handle, name);
      await readEntry(path, { directory: id, name }, await fs.lstat(path, { bigint: true }));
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
  await using root = await openDirectory(directory);
  await using handles = new AsyncDisposableStack();
  await removeEntries(root);
  const rootStatus = await root.stat();
  const inodes: Inodes = new Map([[await inodeOf(root), rootDirectory]]);
  const directories = new Map([['', root]]);
  const unfinished: Parameters<typeof finish>[] = [];
  const written = new Map<FileId, string>();

  function ownerOf({ owner }: FileState): [uid: number, gid: number] {
    const [uid = rootStatus.uid, gid = rootStatus.gid] = owners.get(owner)?.split(':').map(Number) ?? [];
    return [uid, gid];
  }

  async function finish(handle: fs.FileHandle, id: FileId, file: FileState): Promise<void> {
    await handle.chown(...ownerOf(file));
    await handle.chmod(file.mode);
    await handle.utimes(...timesOf(file));
    inodes.set(await inodeOf(handle), id);
  }

  for (const { path: relative, id, file } of entries) {
    const nameStart = relative.lastIndexOf('/') + 1;
    const path = pathIn(directories.get(relative.slice(0, nameStart)) ?? root, relative.slice(nameStart));
    const firstName = written.get(id);
    written.set(id, path);
    if (firstName !== undefined) await fs.link(firstName, path);
    else if (file.type === 'symlink') {
      await fs.symlink(file.target ?? '', path);
      await fs.lchown(path, ...ownerOf(file));
      await fs.lutimes(path, ...timesOf(file));
      inodes.set(`${(await fs.lstat(path, { bigint: true })).ino}`, id);
    } else if (file.type === 'directory') {
      await fs.mkdir(path, 0o700);
      const handle = handles.use(await openDirectory(path));
      directories.set(`${relative}/`, handle);
      unfinished.push([handle, id, file]);
    } else {
      await using handle = await fs.open(path, O_WRONLY | O_CREAT | O_EXCL, 0o600);
      await writeContents(handle, file);
      await finish(handle, id, file);
    }
  }
  // A directory may be read-only, and each new entry changes its time.
  for (const each of unfinished) await finish(...each);
  return inodes;
}

/** Returns the access and modification times in seconds, as strings, because Node ignores a negative number. */
function timesOf({ modifiedUs = Date.now() * 1_000 }: FileState): [string, string] {
  // A double holds the time only roughly, and Node rounds it down.
  const seconds = `${(modifiedUs + (modifiedUs % 1e6 === 0 ? 0 : 0.5)) / 1e6}`;
  return [seconds, seconds];
}

/** Writes each run of consecutive pages with one call. */
async function writeContents(handle: fs.FileHandle, { pages, length }: FileState): Promise<void> {
  for (const first of pages.keys()) {
    if (pages.has(first - 1)) continue;
    const run: Buffer[] = [];
    for (let page = pages.get(first); page !== undefined; page = pages.get(first + run.length))
      run.push(page);
    const { bytesWritten } = await handle.writev(run, first * pageBytes);
    if (bytesWritten < run.length * pageBytes)
      throw new Error('there is no space left for the data directory');
  }
  await handle.truncate(length);
}

async function removeEntries(directory: fs.FileHandle): Promise<void> {
  for (const entry of await fs.readdir(pathIn(directory, ''), { withFileTypes: true, encoding: 'buffer' })) {
    // A name need not be valid UTF-8.
    const path = Buffer.concat([Buffer.from(pathIn(directory, '')), entry.name]);
    if (entry.isDirectory()) {
      await using handle = await openDirectory(path);
      await handle.chmod(0o700);
      await removeEntries(handle);
      await fs.rmdir(path);
    } else await fs.unlink(path);
  }
}

function openDirectory(path: string | Buffer): Promise<fs.FileHandle> {
  return fs.open(path, O_RDONLY | O_DIRECTORY | O_NOFOLLOW);
}

function pathIn(directory: fs.FileHandle, name: string): string {
  return `/proc/self/fd/${directory.fd}/${name}`;
}

async function inodeOf(handle: fs.FileHandle): Promise<string> {
  return `${(await handle.stat({ bigint: true })).ino}`;
}
