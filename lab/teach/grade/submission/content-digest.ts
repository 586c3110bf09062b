import { createHash } from 'node:crypto';
import { constants } from 'node:fs';
import { open, readlink } from 'node:fs/promises';
import { join } from 'node:path';
import type { FolderEntry } from '../../../support/read-folder.ts';

const digestLength = 16;

/** Hashes the path, executable bit and content of every file in `entries`, and the target of every link. */
export async function contentDigest(directory: string, entries: readonly FolderEntry[]): Promise<string> {
  const hash = createHash('sha256');
  for (const { path, kind, bytes } of entries) {
    hash.update(JSON.stringify([path, kind, bytes]));
    if (kind === 'link') hash.update(await readlink(join(directory, path)));
    else for await (const chunk of chunksOf(join(directory, path))) hash.update(chunk);
  }
  return hash.digest('hex').slice(0, digestLength);
}

/**
 * Streams a file, which may be larger than memory. If it has been replaced by a link or a pipe, the link is
 * not followed and the read does not block.
 */
async function* chunksOf(file: string): AsyncGenerator<Buffer> {
  const handle = await open(file, constants.O_RDONLY | constants.O_NOFOLLOW | constants.O_NONBLOCK);
  for await (const chunk of handle.createReadStream()) yield chunk as Buffer;
}
