import type { Dirent } from 'node:fs';
import { readdir } from 'node:fs/promises';
import { join } from 'node:path';

/**
 * Lists a folder and its subfolders, parents first. Unlike a recursive `readdir`, it does not follow symlinks, which
 * may lead out of a submission.
 */
export async function entriesUnder(folder: string): Promise<Dirent[]> {
  const entries: Dirent[] = [];
  const open = [folder];
  for (const parent of open)
    for (const entry of await readdir(parent, { withFileTypes: true })) {
      entries.push(entry);
      if (entry.isDirectory()) open.push(join(parent, entry.name));
    }
  return entries;
}
