import { createHash } from 'node:crypto';
import { constants } from 'node:fs';
import { open, readlink } from 'node:fs/promises';
import { join } from 'node:path';
import type { FolderEntry } from '../../support/read-folder.ts';

const digestLength = 16;

/**
 * Of every file below a directory: its path, whether it can be executed, and its content. Of a link: its
 * target.
 */
export async function contentDigest(directory: string, entries: readonly FolderEntry[]): Promise<string> {
  const hash = createHash('sha256');
  for (const { path, kind, bytes } of entries) {
    hash.update(JSON.stringify([path, kind, bytes]));
    if (kind === 'link') hash.update(await readlink(join(directory, path)));
    else for await (const chunk of piecesOf(join(directory, path))) hash.update(chunk);
  }
  return hash.digest('hex').slice(0, digestLength);
}

/**
 * A file may be larger than memory. A link or a pipe that took its place is neither followed nor waited for.
 */
async function* piecesOf(file: string): AsyncGenerator<Buffer> {
  const handle = await open(file, constants.O_RDONLY | constants.O_NOFOLLOW | constants.O_NONBLOCK);
  for await (const piece of handle.createReadStream()) yield piece as Buffer;
}
