/**
 * Lists an untrusted folder, such as a student's submission. It never follows symlinks and never opens files.
 */
import { isUtf8 } from 'node:buffer';
import { lstat, readdir } from 'node:fs/promises';
import { LabError } from './lab-error.ts';
import { printableName } from './printable-name.ts';

export interface FolderEntry {
  /** The entry's path, relative to the listed folder. */
  readonly path: string;
  readonly kind: 'file' | 'program' | 'link';
  readonly bytes: number;
}

export interface FolderLimits {
  /** The limit on files, links and folders together. */
  readonly entriesMax: number;
  readonly bytesMax: number;
}

/**
 * Thrown if a submitted folder cannot be accepted. The message is addressed to the student, and includes the
 * remedy.
 */
export class FolderError extends Error {
  override readonly name = 'FolderError';
}

const mebibyte = 2 ** 20;
const separator = Buffer.from('/');

/**
 * Returns every file and symlink under a folder, sorted by path.
 * @param isLeftOut returns true for the name of a file or folder to ignore
 * @throws FolderError if a limit is exceeded, or an entry is not a file, folder or symlink
 * @throws LabError `environment` if a name is not UTF-8 or the folder is unreadable. Both result from how the
 * folder was copied to this machine, so they are not the student's fault.
 */
export async function readFolder(
  folder: string,
  { entriesMax, bytesMax }: FolderLimits,
  isLeftOut: (name: string) => boolean = () => false,
): Promise<FolderEntry[]> {
  const entries: FolderEntry[] = [];
  const open = [Buffer.alloc(0)];
  let [seen, bytes] = [0, 0];
  for (let parent = open.pop(); parent !== undefined; parent = open.pop()) {
    for (const name of await orFolderError(parent, readdir(within(folder, parent), { encoding: 'buffer' }))) {
      if (isLeftOut(name.toString())) continue;
      const path = parent.length === 0 ? name : Buffer.concat([parent, separator, name]);
      const label = printableName(path);
      if (!isUtf8(name))
        throw new LabError(
          'environment',
          `The name of ${label} is not UTF-8. This happens to non-ASCII names when an archive is unpacked on another system. Grade the archive instead, or rename the file.`,
        );
      const stat = await orFolderError(path, lstat(within(folder, path)));
      seen += 1;
      if (seen > entriesMax)
        throw new FolderError(
          `There are more than ${entriesMax} files. Remove build output and downloaded dependencies, and submit again.`,
        );
      if (stat.isDirectory()) open.push(path);
      else if (stat.isSymbolicLink()) entries.push({ path: path.toString(), kind: 'link', bytes: stat.size });
      else if (stat.isFile()) {
        bytes += stat.size;
        const kind = (stat.mode & 0o111) === 0 ? 'file' : 'program';
        entries.push({ path: path.toString(), kind, bytes: stat.size });
      } else
        throw new FolderError(
          `${label} is a pipe, a socket or a device, but a submission may contain only files, folders and links. Remove it, and submit again.`,
        );
      if (bytes > bytesMax)
        throw new FolderError(
          `The files total more than ${bytesMax / mebibyte} MiB, and ${label} has ${Math.ceil(stat.size / mebibyte)} MiB. Remove build output and downloaded dependencies, and submit again.`,
        );
    }
  }
  return entries.toSorted((a, b) => (a.path < b.path ? -1 : 1));
}

function within(folder: string, path: Buffer): Buffer {
  return Buffer.concat([Buffer.from(folder), separator, path]);
}

async function orFolderError<Result>(path: Buffer, reading: Promise<Result>): Promise<Result> {
  try {
    return await reading;
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    const label = path.length === 0 ? 'The folder' : printableName(path);
    const problem = `${label.slice(0, shownPathLengthMax)} cannot be read (${code}).`;
    if (code === 'ENAMETOOLONG')
      throw new FolderError(`${problem} Shorten its path, and submit again.`, { cause: error });
    throw new LabError('environment', `${problem} Make it readable, and grade again.`, { cause: error });
  }
}

/** Paths in error messages are truncated to this length. Some errors are about paths that are too long. */
const shownPathLengthMax = 200;
