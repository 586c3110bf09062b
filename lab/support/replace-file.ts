import { rename, rm, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { writeError } from './lab-error.ts';
import { makeFolder } from './make-folder.ts';
import { redactDocument } from './secrets.ts';

/** The latest replacement in progress, by file. Each waits for the one before, so that the last one stays. */
const latest = new Map<string, Promise<void>>();

/**
 * Replaces a file atomically, and creates its folder if needed. On failure, rejects with a
 * `LabError('store')` whose message contains the file's path, the cause, its remedy and `further`.
 * A link at `file` is replaced. `write-file-atomic` would write through it, to a file that is not the lab's.
 */
export async function replaceFile(file: string, text: string, further = '', mode = 0o666): Promise<void> {
  const replace = async (): Promise<void> => {
    await makeFolder(dirname(file));
    const temporary = join(dirname(file), `.raft-lab-${crypto.randomUUID()}`);
    try {
      await writeFile(temporary, redactDocument(text), { flag: 'wx', mode });
      await rename(temporary, file);
    } catch (error) {
      await rm(temporary, { force: true });
      throw error;
    }
  };
  const replacing = latest.get(file)?.then(replace, replace) ?? replace();
  latest.set(file, replacing);
  try {
    await replacing;
  } catch (cause) {
    throw writeError(`cannot write ${file}`, cause, further);
  } finally {
    if (latest.get(file) === replacing) latest.delete(file);
  }
}
