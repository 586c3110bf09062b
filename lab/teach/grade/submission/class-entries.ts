/**
 * Classifies the entries of the folder of submissions. Each entry is assigned to one student, or is ignored
 * with a reason.
 */
import { existsSync } from 'node:fs';
import { lstat, readdir, realpath, stat } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import { LabError, messageOf } from '../../../support/lab-error.ts';
import { printableName } from '../../../support/printable-name.ts';
import type { FolderEntry } from '../../../support/read-folder.ts';
import { isArchive, isClutter, isManifest, stemOf } from '../../../hosts/project/file-names.ts';
import { uploadsAmong, type Upload } from './lms-names.ts';
import { isGoFile, isRaftFile, readGoFile } from '../../sources/raft-sources.ts';
import { hasStarterExtension, starterLanguageOf } from './starter-files.ts';

export interface ClassEntry {
  /** The entry's path, as raw bytes because it need not be valid UTF-8. */
  readonly path: Buffer;
  /** The file name, escaped for printing. */
  readonly name: string;
  readonly kind: 'folder' | 'archive' | 'file' | 'broken link' | 'special';
  readonly upload?: Upload | undefined;
}

/** The files and folders that belong to one student. */
export type StudentEntries = readonly [ClassEntry, ...ClassEntry[]];

export interface IgnoredEntry {
  readonly name: string;
  readonly reason: string;
}

export interface ClassEntries {
  /** The folder that has the entries. Undefined for a single submission. */
  readonly folder?: string;
  /** Sorted by name. */
  readonly students: readonly StudentEntries[];
  readonly ignored: readonly IgnoredEntry[];
}

export interface ListOptions {
  /** The absolute path of the output folder. */
  readonly out: string;
  /**
   * Whether symlinks are followed. False in an unpacked archive, whose links could point anywhere on this
   * machine.
   */
  readonly followsLinks: boolean;
}

/** The folders in the output folder whose contents the lab replaces or deletes. */
export const outputFolders: readonly string[] = ['submissions', 'work', 'shares'];

/** @throws LabError `usage` if the folder cannot be read */
export async function listClass(
  directory: string,
  { out, followsLinks }: ListOptions,
): Promise<ClassEntries> {
  const names = await readdir(directory, { encoding: 'buffer' }).catch((cause: unknown) => {
    throw new LabError('usage', `cannot read the submissions in ${directory}: ${messageOf(cause)}`, {
      cause,
    });
  });
  const uploads = uploadsAmong(names.map(printableName).filter((name) => !isClutter(name)));
  const entries: ClassEntry[] = [];
  const ignored: IgnoredEntry[] = [];
  for (const name of names.toSorted((a, b) => Buffer.compare(a, b))) {
    const found = await entryAt(Buffer.concat([Buffer.from(join(directory, '/')), name]), followsLinks);
    const entry = { ...found, upload: uploads.get(found.name) };
    const reason = await whyIgnored(entry, out);
    if (reason === undefined) entries.push(entry);
    else ignored.push({ name: entry.name, reason });
  }
  return { folder: directory, students: byStudent(entries), ignored };
}

export async function entryAt(path: Buffer, followsLinks = true): Promise<ClassEntry> {
  const name = printableName(Buffer.from(basename(path.toString('latin1')), 'latin1'));
  const stats = await (followsLinks ? stat : lstat)(path).catch(() => undefined);
  if (stats === undefined) return { path, name, kind: 'broken link' };
  if (stats.isFile()) return { path, name, kind: isArchive(name) ? 'archive' : 'file' };
  return { path, name, kind: stats.isDirectory() ? 'folder' : 'special' };
}

/** Resolves a folder entry, which may be a symlink, to the actual file. */
export async function fileOf({ path }: ClassEntry): Promise<{ directory: string; entry: FolderEntry }> {
  const file = await realpath(path);
  const { size, mode } = await lstat(file);
  const kind = (mode & 0o111) === 0 ? 'file' : 'program';
  return { directory: dirname(file), entry: { path: basename(file), kind, bytes: size } };
}

async function whyIgnored(entry: ClassEntry, out: string): Promise<string | undefined> {
  const { path, name, kind, upload } = entry;
  if (isClutter(name)) return 'hidden, or created by a tool or an operating system';
  const has = (file: string): boolean => existsSync(join(path.toString(), file));
  if (path.equals(Buffer.from(out)) || ['journal.jsonl', 'grades.csv', 'submissions'].every(has))
    return 'an output folder of raft-lab grade';
  const isOutput = [...outputFolders, 'unpacked'].some((folder) => path.toString() === join(out, folder));
  if (isOutput && existsSync(join(out, 'journal.jsonl'))) return 'written by raft-lab grade';
  if (kind === 'special') return 'a pipe, a socket, a device, or a link in an archive';
  if (kind !== 'file' || upload !== undefined || isManifest(name) || (await mayBeRaft(entry)))
    return undefined;
  return 'neither a folder, an archive nor a file with a Raft';
}

/**
 * Returns whether a file outside the students' folders could be a student's Raft. Also returns true for an
 * unreadable source file, so that the student is listed with the read error instead of being ignored.
 */
async function mayBeRaft(loose: ClassEntry): Promise<boolean> {
  if (!hasStarterExtension(loose.name)) return false;
  try {
    const { directory, entry } = await fileOf(loose);
    const { text } = await readGoFile(directory, entry);
    if (starterLanguageOf(loose.name, text) !== undefined) return true;
    return isGoFile(loose.name) && isRaftFile({ text, path: loose.name });
  } catch {
    return true;
  }
}

/**
 * Groups the entries by student. An archive is grouped with the folder of the same name, since that folder
 * was presumably unpacked from the archive.
 */
function byStudent(entries: readonly ClassEntry[]): readonly StudentEntries[] {
  const folders = new Map(
    entries.filter(({ kind }) => kind === 'folder').map((folder) => [folder.name, folder]),
  );
  const groups = Map.groupBy(entries, (entry) => {
    const owner = (entry.kind === 'archive' ? folders.get(stemOf(entry.name)) : undefined) ?? entry;
    return owner.upload?.student ?? owner;
  });
  return [...groups.values()].flatMap(([first, ...rest]) => (first === undefined ? [] : [[first, ...rest]]));
}
