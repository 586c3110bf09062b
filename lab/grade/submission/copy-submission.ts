import { chmod, cp, readdir, rename, rm } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import { giveToOwnUser, isRoot } from '../../cluster/process/own-user.ts';
import { repairPrograms } from '../../cluster/process/repair-programs.ts';
import { makeWorkFolder } from '../../cluster/process/work-folder.ts';
import { isLeftOut } from './file-names.ts';

/**
 * Copies a submission. The copy is built and run, and the submission's own folder stays as it was. If root
 * grades, the copy belongs to a user of its own.
 * @param complete adds the lab's files, before the copy has its place and its user
 */
export async function copySubmission(
  from: string,
  to: string,
  complete: (half: string) => Promise<void>,
): Promise<void> {
  await layCopy(to, async (half) => {
    await cp(from, half, {
      recursive: true,
      verbatimSymlinks: true,
      filter: (path) => path === from || !isLeftOut(basename(path)),
    });
    await repairPrograms(half);
    await complete(half);
  });
}

export async function removeLinks(directory: string): Promise<void> {
  for (const entry of await readdir(directory, { recursive: true, withFileTypes: true }))
    if (entry.isSymbolicLink()) await rm(join(entry.parentPath, entry.name));
}

/** Replaces the copy at `to` by a new one, once that is whole. `fill` makes its folder. */
export async function layCopy(to: string, fill: (half: string) => Promise<unknown>): Promise<void> {
  await openFolders(to);
  await rm(to, { recursive: true, force: true });
  await makeWorkFolder(dirname(to));
  const half = `${to}.half`;
  await rm(half, { recursive: true, force: true });
  await fill(half);
  if (isRoot()) await giveToOwnUser(half);
  await rename(half, to);
}

/** Some builds close folders, as Go does with its modules. Open them again, to read and to remove them. */
export async function openFolders(directory: string): Promise<void> {
  const entries = await readdir(directory, { withFileTypes: true }).catch(() => []);
  for (const entry of entries) {
    if (!entry.isDirectory()) continue;
    const folder = join(directory, entry.name);
    await chmod(folder, 0o755);
    await openFolders(folder);
  }
}
