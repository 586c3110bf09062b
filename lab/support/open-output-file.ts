import { access, constants, rm, stat, writeFile } from 'node:fs/promises';
import { dirname, resolve } from 'node:path';
import { LabError, messageOf } from './lab-error.ts';
import { makeFolder } from './make-folder.ts';

/**
 * Checks, before anything runs, that `replaceFile` can write `file`. Makes its folder, and leaves the file as it is.
 * @param option the one that names the file, such as `--junit`
 * @throws LabError `usage` if it is no place for the file, and `store` if there is no room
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
      `nothing can be kept in ${file}: ${messageOf(cause)}. ${isFull ? 'Make room, or name' : 'Name'} another place with ${option}.`,
      { cause },
    );
  }
}

const codeOf = (error: unknown): string => (error as NodeJS.ErrnoException).code ?? '';
