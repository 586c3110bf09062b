import { chmod, cp, rename, rm } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import { entriesUnder } from '../../../support/entries-under.ts';
import { giveToSandboxUser, isRoot } from '../../../os/sandbox-user.ts';
import { repairPrograms } from '../../../hosts/process/repair-programs.ts';
import { makeWorkFolder } from '../../../os/work-folder.ts';
import { makeFoldersWritable } from '../../../support/make-folder.ts';
import { isLeftOut } from '../../../hosts/project/file-names.ts';

/**
 * Copies a submission, so that it can be built and run without changing the original. When grading as root,
 * the copy is owned by a dedicated user.
 * @param complete a callback that adds the lab's own files to the copy, before the copy is handed to that
 * user and renamed to `to`
 */
export async function copySubmission(
  from: string,
  to: string,
  complete: (temporary: string) => Promise<void>,
): Promise<void> {
  await replaceCopy(to, async (temporary) => {
    await copyFiles(from, temporary);
    await repairPrograms(temporary);
    await complete(temporary);
  });
}

/** Copies course code that only the lab's own `go` commands will read. It stays with the grader's user. */
export async function copySources(from: string, to: string): Promise<void> {
  await replaceFolder(to, async (temporary) => {
    await copyFiles(from, temporary);
    await removeLinks(temporary);
  });
}

function copyFiles(from: string, to: string): Promise<void> {
  const filter = (path: string): boolean => path === from || !isLeftOut(basename(path));
  return cp(from, to, { recursive: true, verbatimSymlinks: true, filter });
}

export async function removeLinks(directory: string): Promise<void> {
  for (const entry of await entriesUnder(directory))
    if (entry.isSymbolicLink()) await rm(join(entry.parentPath, entry.name));
}

/** Like `replaceFolder`. When grading as root, the new folder is owned by a dedicated user. */
export function replaceCopy(to: string, fill: (temporary: string) => Promise<unknown>): Promise<void> {
  return replaceFolder(to, async (temporary) => {
    await fill(temporary);
    if (isRoot()) await giveToSandboxUser(temporary);
  });
}

/**
 * Replaces the folder `to`. The callback `fill` creates the new contents in a temporary folder, which is then
 * renamed to `to`.
 */
export async function replaceFolder(
  to: string,
  fill: (temporary: string) => Promise<unknown>,
): Promise<void> {
  await makeFoldersWritable(to);
  await rm(to, { recursive: true, force: true });
  await makeWorkFolder(dirname(to));
  const temporary = `${to}.half`;
  await rm(temporary, { recursive: true, force: true });
  await fill(temporary);
  await chmod(temporary, 0o700);
  await rename(temporary, to);
}
