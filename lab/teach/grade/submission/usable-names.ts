/**
 * Converts the file names of an unpacked archive to UTF-8, and treats backslashes in them as folder
 * separators.
 */
import { isUtf8 } from 'node:buffer';
import { mkdir, readdir, rename } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import iconv from 'iconv-lite';
import { FolderError } from '../../../support/read-folder.ts';

interface Leaf {
  /** Relative to the archive's root, as bytes. */
  readonly path: Buffer;
  readonly isFolder: boolean;
}

const slash = Buffer.from('/');

/**
 * Returns a folder in which all file names are UTF-8 and free of backslashes. If the names in `from` need no
 * conversion, `from` is returned. Otherwise the content is moved to `to` under converted names, and `to` is
 * returned.
 *
 * @throws FolderError if a path points outside the folder, or two entries have the same name
 */
export async function withUsableNames(from: string, to: string): Promise<string> {
  const leaves = await leavesOf(from);
  if (leaves.every(({ path }) => isUtf8(path) && !path.includes('\\'))) return from;
  const files = new Map<string, Buffer>();
  const folders = new Set([to]);
  for (const { path, isFolder } of leaves) {
    const name = decodePath(path);
    if (name.split('/').includes('..')) throw new FolderError('one of its paths points outside the archive');
    const target = join(to, name);
    if (isFolder || name.endsWith('/')) folders.add(target);
    else if (files.has(target)) throw new FolderError('two of its files have the same name');
    else {
      files.set(target, path);
      folders.add(dirname(target));
    }
  }
  // Create all folders before moving any file or symlink, so that nothing can be written through a symlink.
  for (const folder of folders) await mkdir(folder, { recursive: true });
  for (const [target, path] of files)
    await rename(Buffer.concat([Buffer.from(from), slash, path]), target).catch((cause: unknown) => {
      if ((cause as NodeJS.ErrnoException).code !== 'EISDIR') throw cause;
      throw new FolderError('a file and a folder in it have the same name', { cause });
    });
  return to;
}

/** Returns all files, links and empty folders below `root`. */
async function leavesOf(root: string): Promise<Leaf[]> {
  const leaves: Leaf[] = [];
  const open = [Buffer.alloc(0)];
  for (let parent = open.pop(); parent !== undefined; parent = open.pop()) {
    const folder = Buffer.concat([Buffer.from(root), slash, parent]);
    const entries = await readdir(folder, { encoding: 'buffer', withFileTypes: true });
    if (entries.length === 0) leaves.push({ path: parent, isFolder: true });
    for (const entry of entries)
      if (entry.isDirectory()) open.push(Buffer.concat([parent, entry.name, slash]));
      else leaves.push({ path: Buffer.concat([parent, entry.name]), isFolder: false });
  }
  return leaves;
}

/** After any other byte, `\` may be the second byte of a character, as in GBK. Splitting there could join two students. */
const separator = /\/|(?<![\x80-\xFF])\\/;
const backslashInName = '\u29F5';

/**
 * A name in a zip is in UTF-8, or else in code page 437 (appendix D of PKWARE's APPNOTE). A name that really is in
 * another code page looks wrong, but stays distinct, and keeps its ASCII characters.
 */
function decodePath(path: Buffer): string {
  return path
    .toString('latin1')
    .split(separator)
    .map((name) => Buffer.from(name, 'latin1'))
    .map((name) =>
      isUtf8(name)
        ? name.toString().replaceAll('\\', '/')
        : iconv.decode(name, 'cp437').replaceAll('\\', backslashInName),
    )
    .join('/');
}
