import { rename, writeFile } from 'node:fs/promises';
import { dirname } from 'node:path';
import { writeError } from './lab-error.ts';
import { makeFolder } from './make-folder.ts';

/**
 * Replaces a file atomically, and creates its folder if needed. On failure, rejects with a
 * `LabError('store')` whose message contains the file's path, the cause and `advice`.
 */
export async function replaceFile(
  file: string,
  text: string,
  advice = 'Free some space, or choose another path with --out.',
): Promise<void> {
  try {
    await makeFolder(dirname(file));
    await writeFile(`${file}.new`, text);
    await rename(`${file}.new`, file);
  } catch (cause) {
    throw writeError(`cannot write ${file}`, cause, advice);
  }
}
