import { rename, writeFile } from 'node:fs/promises';
import { dirname } from 'node:path';
import { writeError } from './lab-error.ts';
import { makeFolder } from './make-folder.ts';

/** The latest replacement in progress, by file. They share a temporary file, so each waits for the one before. */
const latest = new Map<string, Promise<void>>();

/**
 * Replaces a file atomically, and creates its folder if needed. On failure, rejects with a
 * `LabError('store')` whose message contains the file's path, the cause and `advice`.
 */
export async function replaceFile(
  file: string,
  text: string,
  advice = 'Free some space, or choose another path with --out.',
): Promise<void> {
  const replace = async (): Promise<void> => {
    await makeFolder(dirname(file));
    await writeFile(`${file}.new`, text);
    await rename(`${file}.new`, file);
  };
  const replacing = latest.get(file)?.then(replace, replace) ?? replace();
  latest.set(file, replacing);
  try {
    await replacing;
  } catch (cause) {
    throw writeError(`cannot write ${file}`, cause, advice);
  } finally {
    if (latest.get(file) === replacing) latest.delete(file);
  }
}
