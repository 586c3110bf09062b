import { chmod, readFile, stat, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { entriesUnder } from '../../support/entries-under.ts';
import { headOf, lineEndingsMatterUntil } from './why-not-runnable.ts';

const program = /^(?:\x7FELF|(?:\xEF\xBB\xBF)?#![ \t]*\/)/;

/**
 * Repairs scripts and binaries that were damaged by Windows or by a zip file. It restores execute permission,
 * and removes the byte order marks and carriage returns that keep a script from starting. Symlinks are not
 * followed.
 * @param copy the folder with the lab's copy of a submission, never the user's original
 */
export async function repairPrograms(copy: string): Promise<void> {
  for (const entry of await entriesUnder(copy)) {
    if (!entry.isFile()) continue;
    const file = join(entry.parentPath, entry.name);
    const head = await headOf(file);
    if (!program.test(head) && !entry.name.endsWith('.sh')) continue;
    await chmod(file, (await stat(file)).mode | 0o755);
    if (head.includes('\0') || !/^\xEF\xBB\xBF|\r\n/.test(head)) continue;
    const text = (await readFile(file, 'latin1')).replace(/^\xEF\xBB\xBF/, '');
    // A NUL byte means that binary data, such as an archive, is appended to the script. Changing line endings
    // would corrupt that data.
    if (text.includes('\0')) continue;
    const end = lineEndingsMatterUntil(text);
    await writeFile(file, text.slice(0, end).replaceAll('\r\n', '\n') + text.slice(end), 'latin1');
  }
}
