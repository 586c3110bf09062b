import { cp, rename, rm } from 'node:fs/promises';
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
    await cp(from, temporary, {
      recursive: true,
      verbatimSymlinks: true,
      filter: (path) => path === from || !isLeftOut(basename(path)),
    });
    await repairPrograms(temporary);
    await complete(temporary);
  });
}

export async function removeLinks(directory: string): Promise<void> {
  for (const entry of await entriesUnder(directory))
    if (entry.isSymbolicLink()) await rm(join(entry.parentPath, entry.name));
}

/**
 * Replaces the folder `to`. The callback `fill` creates the new contents in a temporary folder, which is then
 * renamed to `to`.
 */
export async function replaceCopy(to: string, fill: (temporary: string) => Promise<unknown>): Promise<void> {
  await makeFoldersWritable(to);
  await rm(to, { recursive: true, force: true });
  await makeWorkFolder(dirname(to));
  const temporary = `${to}.half`;
  await rm(temporary, { recursive: true, force: true });
  await fill(temporary);
  if (isRoot()) await giveToSandboxUser(temporary);
  await rename(temporary, to);
}
