/** The folder that keeps the report of one call of `verify`: `<store>/<time>-verify`. */
import { existsSync } from 'node:fs';
import { readdir } from 'node:fs/promises';
import { join } from 'node:path';
import * as z from 'zod';
import { writeError } from '../../support/lab-error.ts';
import { removeLabFiles } from '../../support/lab-files.ts';
import { makeFolder } from '../../support/make-folder.ts';
import { makeTimedFolder } from './run-directory.ts';

export const verifyRecordFile = 'verify.json';

export const verifyRecord = z.object({
  verdict: z.enum(['pass', 'fail', 'undecided', 'unfinished', 'error']),
  exitCode: z.int(),
  node: z.string(),
  headline: z.string(),
  stages: z.array(z.object({ name: z.string(), outcome: z.string() })),
});
export type VerifyRecord = z.infer<typeof verifyRecord>;

/** `verify --watch` writes a report for every save. */
export const verifyFoldersMax = 20;

/** Creates the folder, and returns its name. Removes the oldest ones, except those that the user has renamed. */
export async function createVerifyFolder(store: string): Promise<string> {
  try {
    await makeFolder(store);
    const earlier = (await readdir(store))
      .filter(
        (name) =>
          /^\d{8}T\d{6}-verify(?:-\d+)*$/.test(name) && existsSync(join(store, name, verifyRecordFile)),
      )
      .toSorted();
    const id = await makeTimedFolder(store, 'verify');
    for (const name of earlier.slice(0, 1 - verifyFoldersMax))
      // A folder from a call with sudo cannot be removed, and must not cost this call its report.
      await removeLabFiles(join(store, name)).catch(() => undefined);
    return id;
  } catch (cause) {
    throw writeError(`cannot store the report in ${store}`, cause, '--out chooses another folder.');
  }
}
