/** Caches built copies of submissions, for reuse by later jobs and by later runs of a grader or worker. */
import { existsSync } from 'node:fs';
import { readdir, readFile, rm, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { replaceFile } from '../../../support/replace-file.ts';

/**
 * Suffix of the marker file next to a built copy. The marker records what the copy was built from: a bundle
 * name or a submission's digest. An interrupted build leaves no marker. The marker is rewritten whenever the
 * copy is used, so its modification time is the time of last use.
 */
const markerSuffix = '.parcel';
/** Copies that were unused for this long are deleted, since their grading has presumably finished. */
const unusedMsMax = 24 * 3_600_000;

/**
 * Returns whether `copy` is a complete build of the source `from`. If it is, updates its time of last use.
 */
export async function hasCachedCopy(copy: string, from: string): Promise<boolean> {
  const marked = await readFile(`${copy}${markerSuffix}`, 'utf8').catch(() => undefined);
  if (marked !== from || !existsSync(copy)) return false;
  await markCopy(copy, from);
  return true;
}

/** @throws LabError `store` if the disk is full */
export function markCopy(copy: string, from: string): Promise<void> {
  return replaceFile(`${copy}${markerSuffix}`, from);
}

export function unmarkCopy(copy: string): Promise<void> {
  return rm(`${copy}${markerSuffix}`, { force: true });
}

export async function clearOldCopies(folder: string): Promise<void> {
  for (const name of await readdir(folder)) {
    if (!name.endsWith(markerSuffix)) continue;
    const path = join(folder, name);
    const used = await stat(path).catch(() => undefined);
    if (used === undefined || Date.now() - used.mtimeMs < unusedMsMax) continue;
    await rm(path, { force: true });
    await rm(path.slice(0, -markerSuffix.length), { recursive: true, force: true });
  }
}
