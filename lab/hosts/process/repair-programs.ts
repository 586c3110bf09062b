import { chmod, open, readFile, stat, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { entriesUnder } from '../../support/entries-under.ts';

/** Enough for a shebang line. */
const headBytes = 4_096;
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

/** Returns the first bytes of a file as Latin-1. */
async function headOf(file: string): Promise<string> {
  await using handle = await open(file);
  const { buffer, bytesRead } = await handle.read(Buffer.alloc(headBytes));
  return buffer.toString('latin1', 0, bytesRead);
}

/**
 * Returns how many leading characters of a script must have LF line endings. For a shell script, that is the
 * whole script. Other interpreters accept CR LF, so for them it is only the shebang line.
 */
function lineEndingsMatterUntil(script: string): number {
  const [shebang = ''] = /^#!.*\r?\n/.exec(script) ?? [];
  return shebang === '' || /[/ \t](?:a|ba|da|k|z)?sh\s/.test(shebang) ? script.length : shebang.length;
}
