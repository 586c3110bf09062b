/** Reads an untrusted folder. It follows no link, and opens nothing but folders. */
import { isUtf8 } from 'node:buffer';
import { lstat, readdir } from 'node:fs/promises';
import { LabError } from './lab-error.ts';
import { printableName } from './printable-name.ts';

export interface FolderEntry {
  /** Relative to the folder. */
  readonly path: string;
  readonly kind: 'file' | 'program' | 'link';
  readonly bytes: number;
}

export interface FolderLimits {
  /** Files, links and folders together. */
  readonly entriesMax: number;
  readonly bytesMax: number;
}

/** An entry of the folder that cannot be handed on. The message is a sentence for its author, with advice. */
export class FolderError extends Error {
  override readonly name = 'FolderError';
}

const mebibyte = 2 ** 20;
const separator = Buffer.from('/');

/**
 * Every file and link below a folder, in the order of their paths.
 * @param isLeftOut told the name of a file or folder that does not count
 * @throws FolderError if there is more than the limits allow, or an entry that is neither file, folder nor link
 * @throws LabError `environment` for a name that is not UTF-8, or if the lab may not read the folder: both come from
 * the way the folder reached this machine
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
          `The name of ${label} is not UTF-8 text: names outside ASCII get that way when an archive is unpacked on another system. Grade the archive instead, or rename the file.`,
        );
      const stat = await orFolderError(path, lstat(within(folder, path)));
      seen += 1;
      if (seen > entriesMax)
        throw new FolderError(
          `There are more than ${entriesMax} files. Leave out what a build makes or downloads, and hand it in again.`,
        );
      if (stat.isDirectory()) open.push(path);
      else if (stat.isSymbolicLink()) entries.push({ path: path.toString(), kind: 'link', bytes: stat.size });
      else if (stat.isFile()) {
        bytes += stat.size;
        const kind = (stat.mode & 0o111) === 0 ? 'file' : 'program';
        entries.push({ path: path.toString(), kind, bytes: stat.size });
      } else
        throw new FolderError(
          `${label} is a pipe, a socket or a device, and only files, folders and links can be handed in. Remove it, and hand it in again.`,
        );
      if (bytes > bytesMax)
        throw new FolderError(
          `Its files hold more than ${bytesMax / mebibyte} MiB, of which ${label} has ${Math.ceil(stat.size / mebibyte)}. Leave out what a build makes or downloads, and hand it in again.`,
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
    const problem = `${label.slice(0, shownMax)} cannot be read (${code}).`;
    if (code === 'ENAMETOOLONG')
      throw new FolderError(`${problem} Shorten its path, and hand it in again.`, { cause: error });
    throw new LabError('environment', `${problem} Make it readable, and grade again.`, { cause: error });
  }
}

/** A path may be longer than the file system itself takes in one piece. */
const shownMax = 200;
