/**
 * Converts the file names of an unpacked archive to UTF-8, and treats backslashes in them as folder
 * separators.
 */
import { isUtf8 } from 'node:buffer';
import { mkdir, readdir, rename } from 'node:fs/promises';
import { dirname, join } from 'node:path';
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
  const decode = decoderFor(leaves.map(({ path }) => path).filter((path) => !isUtf8(path)));
  const files = new Map<string, Buffer>();
  const folders = new Set([to]);
  for (const { path, isFolder } of leaves) {
    // Decode before replacing backslashes: in Shift-JIS and GBK, the second byte of a character may equal
    // `\`.
    const name = (isUtf8(path) ? path.toString() : decode(path)).replaceAll('\\', '/');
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

/** The upper half of code page 437, which `TextDecoder` does not support. */
const cp437 =
  'ÇüéâäàåçêëèïîìÄÅÉæÆôöòûùÿÖÜ¢£¥₧ƒáíóúñÑªº¿⌐¬½¼¡«»░▒▓│┤╡╢╖╕╣║╗╝╜╛┐└┴┬├─┼╞╟╚╔╩╦╠═╬╧╨╤╥╙╘╒╓╫╪┘┌█▄▌▐▀αßΓπΣσµτΦΘΩδ∞φε∩≡±≥≤⌠⌡÷≈°∙·√ⁿ²■\u00A0';

/**
 * Returns a decoder for the file names of an archive. An archive does not record its code page, so the code
 * page is guessed from all names together. A wrong guess only affects how the names look.
 */
function decoderFor(names: readonly Buffer[]): (name: Buffer) => string {
  const all = Buffer.concat(names.flatMap((name) => [name, slash]));
  const fits = (encoding: string): boolean => {
    const text = new TextDecoder(encoding).decode(all);
    // The right code page yields at least two adjacent Chinese or Japanese characters. A wrong one tends to
    // yield invalid, half-width or private-use characters.
    return !/[\uFFFD\uFF61-\uFF9F\p{Co}]/u.test(text) && /[\u3040-\u30FF\u4E00-\u9FFF]{2}/.test(text);
  };
  const isGb2312 = all.every((byte) => byte < 0x80 || byte > 0xa0);
  const encoding = (isGb2312 ? ['gbk', 'shift_jis'] : ['shift_jis', 'gbk']).find(fits);
  if (encoding !== undefined) return (name) => new TextDecoder(encoding).decode(name);
  if (all.every((byte) => byte < 0x80 || byte >= 0xc0)) return (name) => name.toString('latin1');
  return (name) =>
    name
      .toString('latin1')
      .replaceAll(/[\x80-\xFF]/g, (character) => cp437.charAt(character.charCodeAt(0) - 0x80));
}
