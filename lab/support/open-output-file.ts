import { access, constants, rm, stat, writeFile } from 'node:fs/promises';
import { dirname, resolve } from 'node:path';
import { LabError, messageOf } from './lab-error.ts';
import { makeFolder } from './make-folder.ts';

/**
 * Checks that `replaceFile` will be able to write `file`, so that a bad path is reported before any test
 * runs. Creates the file's folder, but does not change the file.
 * @param option the flag that names the file, such as `--junit`
 * @throws LabError `store` if the disk is full, and `usage` for any other problem
 */
export async function openOutputFile(file: string, option: string): Promise<void> {
  try {
    await makeFolder(dirname(file));
    const existing = await stat(resolve(file)).catch((error: unknown) => {
      if (codeOf(error) !== 'ENOENT') throw error;
    });
    if (existing?.isFile() === false)
      throw new Error(existing.isDirectory() ? 'it is a folder' : 'it is not a regular file');
    if (existing !== undefined) await access(file, constants.W_OK);
    await writeFile(`${file}.new`, '');
    await rm(`${file}.new`);
  } catch (cause) {
    const isFull = ['ENOSPC', 'EDQUOT'].includes(codeOf(cause));
    throw new LabError(
      isFull ? 'store' : 'usage',
      `cannot write to ${file}: ${messageOf(cause)}. ${isFull ? 'Free some space, or choose' : 'Choose'} another path with ${option}.`,
      { cause },
    );
  }
}

const codeOf = (error: unknown): string => (error as NodeJS.ErrnoException).code ?? '';
