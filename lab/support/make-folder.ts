import { chmod, mkdir, mkdtemp, readdir, rmdir, stat } from 'node:fs/promises';
import { dirname, join, resolve } from 'node:path';
import { outputError } from './lab-error.ts';

/**
 * Creates a folder and its parents. This avoids the recursive `mkdir` of Node.js, which loops forever under
 * /proc, where creating a folder fails with ENOENT although its parent exists.
 */
export async function makeFolder(path: string): Promise<void> {
  if (await tryMkdir(path)) return;
  const parent = dirname(resolve(path));
  if (parent !== resolve(path)) await makeFolder(parent);
  if (!(await tryMkdir(path))) throw new Error(`${parent} does not allow new folders`);
}

/** Creates one folder, or accepts an existing one. Returns false on ENOENT. */
async function tryMkdir(path: string): Promise<boolean> {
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
 * Creates the output folder and checks that it is writable, so that a bad path is reported before any test
 * runs.
 * @throws LabError `store` if the disk is full, and `usage` for any other problem
 */
export async function openOutput(out: string): Promise<void> {
  try {
    await makeFolder(out);
    await rmdir(await mkdtemp(join(out, '.raft-lab-')));
  } catch (cause) {
    throw outputError(out, cause, '--out');
  }
}

function codeOf(error: unknown): string | undefined {
  return (error as NodeJS.ErrnoException).code;
}

/**
 * Makes all subfolders readable and writable, so that they can be deleted. Some builds leave read-only
 * folders behind, such as Go's module cache.
 * @param withFiles whether the files become writable too, so that a build can replace them
 */
export async function makeFoldersWritable(directory: string, withFiles = false): Promise<void> {
  const entries = await readdir(directory, { withFileTypes: true }).catch(() => []);
  for (const entry of entries) {
    const path = join(directory, entry.name);
    if (withFiles && entry.isFile()) await chmod(path, (await stat(path)).mode | 0o200);
    if (!entry.isDirectory()) continue;
    await chmod(path, 0o755);
    await makeFoldersWritable(path, withFiles);
  }
}
