/** Built copies of submissions, which serve for all jobs, and for the next call of a grader or a worker. */
import { existsSync } from 'node:fs';
import { readdir, readFile, rm, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { replaceFile } from '../../support/replace-file.ts';

/**
 * Says from which parcel or submission a copy is. It is written when the copy is whole and built, and whenever
 * it is used: an interrupted build leaves a copy without a mark.
 */
const mark = '.parcel';
/** Delete copies that were unused for this long: their class is finished. */
const keptMs = 24 * 3_600_000;

/** Whether the copy is there, whole, and from this parcel or submission. */
export async function keepsCopy(copy: string, from: string): Promise<boolean> {
  const marked = await readFile(`${copy}${mark}`, 'utf8').catch(() => undefined);
  if (marked !== from || !existsSync(copy)) return false;
  await markCopy(copy, from);
  return true;
}

/** @throws LabError `store` if the disk is full */
export function markCopy(copy: string, from: string): Promise<void> {
  return replaceFile(`${copy}${mark}`, from, 'Make room.');
}

export function unmarkCopy(copy: string): Promise<void> {
  return rm(`${copy}${mark}`, { force: true });
}

export async function clearOldCopies(folder: string): Promise<void> {
  for (const name of await readdir(folder)) {
    if (!name.endsWith(mark)) continue;
    const path = join(folder, name);
    const used = await stat(path).catch(() => undefined);
    if (used === undefined || Date.now() - used.mtimeMs < keptMs) continue;
    await rm(path, { force: true });
    await rm(path.slice(0, -mark.length), { recursive: true, force: true });
  }
}
