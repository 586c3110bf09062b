import { mkdir, mkdtemp, rmdir, stat } from 'node:fs/promises';
import { dirname, join, resolve } from 'node:path';
import { LabError, messageOf } from './lab-error.ts';

/**
 * Makes a folder and its parents. Node's own recursive `mkdir` does not end below a folder such as /proc,
 * which takes no folders and answers that they are not there.
 */
export async function makeFolder(path: string): Promise<void> {
  if (await made(path)) return;
  const parent = dirname(resolve(path));
  if (parent !== resolve(path)) await makeFolder(parent);
  if (!(await made(path))) throw new Error(`${parent} takes no folders`);
}

/** False if its parent is missing, or the file system says so. */
async function made(path: string): Promise<boolean> {
  try {
    await mkdir(path);
    return true;
  } catch (error) {
    const code = codeOf(error);
    if (code === 'ENOENT') return false;
    if (code !== 'EEXIST') throw error;
    if (!(await stat(path)).isDirectory()) throw new Error(`${path} is a file`, { cause: error });
    return true;
  }
}

/**
 * Checks, before anything runs, that results can be kept in `out`.
 * @throws LabError `usage` if it is no place for them, and `store` if there is no room
 */
export async function openOutput(out: string): Promise<void> {
  try {
    await makeFolder(out);
    await rmdir(await mkdtemp(join(out, '.raft-lab-')));
  } catch (cause) {
    const isFull = ['ENOSPC', 'EDQUOT'].includes(codeOf(cause) ?? '');
    throw new LabError(
      isFull ? 'store' : 'usage',
      `nothing can be kept in ${out}: ${messageOf(cause)}. ${isFull ? 'Make room, or name' : 'Name'} another place with --out.`,
      { cause },
    );
  }
}

function codeOf(error: unknown): string | undefined {
  return (error as NodeJS.ErrnoException).code;
}
