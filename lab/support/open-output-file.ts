import { access, constants, mkdtemp, rmdir, stat } from 'node:fs/promises';
import { dirname, join, resolve } from 'node:path';
import { outputError } from './lab-error.ts';
import { headOf } from './lab-files.ts';
import { makeFolder } from './make-folder.ts';

/**
 * Checks that `replaceFile` will be able to write `file`, so that a bad path is reported before any test
 * runs. Creates the file's folder, but does not change the file.
 * @param option the flag that names the file, such as `--junit`
 * @param signature how the file begins if the lab wrote it. A file with other content is refused.
 * @throws LabError `store` if the disk is full, and `usage` for any other problem
 */
export async function openOutputFile(file: string, option: string, signature = /^/): Promise<void> {
  try {
    await makeFolder(dirname(file));
    const existing = await stat(resolve(file)).catch((error: unknown) => {
      if ((error as NodeJS.ErrnoException).code !== 'ENOENT') throw error;
    });
    if (existing?.isFile() === false)
      throw new Error(existing.isDirectory() ? 'it is a folder' : 'it is not a regular file');
    if (existing !== undefined) await access(file, constants.W_OK);
    if ((existing?.size ?? 0) > 0 && !signature.test((await headOf(file)) ?? ''))
      throw new Error('it exists, and is not an earlier output of this kind');
    await rmdir(await mkdtemp(join(dirname(file), '.raft-lab-')));
  } catch (cause) {
    throw outputError(file, cause, option);
  }
}
