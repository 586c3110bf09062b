import { join } from 'node:path';
import { readFolder } from '../../../support/read-folder.ts';
import { contentDigest } from './content-digest.ts';
import { isClutter } from '../../../hosts/project/file-names.ts';
import { submissionLimits } from '../../../hosts/project/submission-limits.ts';

/**
 * Returns whether two folders have the same files, ignoring a wrapper folder, file modes, and hidden or
 * system files.
 */
export async function haveSameFiles(first: string, second: string): Promise<boolean> {
  // A folder that cannot be read is reported as different.
  const [ours, theirs] = await Promise.all(
    [first, second].map((folder) => digestOfFiles(folder).catch(() => folder)),
  );
  return ours === theirs;
}

async function digestOfFiles(folder: string): Promise<string> {
  const entries = await readFolder(folder, submissionLimits, isClutter);
  const [top, ...more] = new Set(entries.map(({ path }) => path.replace(/(?<=\/).*/s, '')));
  if (top?.endsWith('/') === true && more.length === 0) return digestOfFiles(join(folder, top));
  return contentDigest(
    folder,
    entries.map((entry) => (entry.kind === 'program' ? { ...entry, kind: 'file' } : entry)),
  );
}
