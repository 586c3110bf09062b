import { rename, writeFile } from 'node:fs/promises';
import { dirname } from 'node:path';
import { notStored } from './lab-error.ts';
import { makeFolder } from './make-folder.ts';

/**
 * Replaces a file whole, so that a reader never sees half of it. Makes its folder. Rejects with
 * `LabError('store')`, which names the file, the reason and the `advice`, a sentence.
 */
export async function replaceFile(
  file: string,
  text: string,
  advice = 'Make room, or name another place with --out.',
): Promise<void> {
  try {
    await makeFolder(dirname(file));
    await writeFile(`${file}.new`, text);
    await rename(`${file}.new`, file);
  } catch (cause) {
    throw notStored(`cannot write ${file}`, cause, advice);
  }
}
