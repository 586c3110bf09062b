/**
 * Creates the folders that the lab derives from submissions: unpacked archives, and collected or renamed
 * files.
 */
import { hash } from 'node:crypto';
import { existsSync } from 'node:fs';
import { chmod, copyFile, mkdir, mkdtemp, rename, rm } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { makeFolder } from '../../../support/make-folder.ts';
import { FolderError, type FolderEntry } from '../../../support/read-folder.ts';
import { contentDigest } from './content-digest.ts';
import { submissionLimits } from '../../../hosts/project/submission-limits.ts';

export interface StagedFile {
  readonly directory: string;
  /** The file to copy. It must be a regular file in `directory`. */
  readonly entry: FolderEntry;
  /** The file's path in the new folder. */
  readonly as: string;
}

/**
 * Resolves with the folder `key` in `staging`, and creates it atomically if it does not exist.
 * @param fill creates the content inside a scratch folder, and resolves with its path
 */
export async function stageOnce(
  staging: string,
  key: string,
  fill: (scratch: string) => Promise<string>,
): Promise<string> {
  const to = join(staging, key);
  if (existsSync(to)) return to;
  await makeFolder(staging);
  const scratch = await mkdtemp(join(staging, '.half-'));
  try {
    const content = await fill(scratch);
    // Other students' nodes must not be able to read the folder.
    await chmod(content, 0o700);
    // Another grader may have created the folder in the meantime.
    await rename(content, to).catch((error: unknown) => {
      if (!existsSync(to)) throw error;
    });
    return to;
  } finally {
    await rm(scratch, { recursive: true, force: true });
  }
}

/**
 * Resolves with a folder that contains copies of these files.
 * @throws FolderError if they exceed the size limit of a submission
 */
export async function stageFiles(files: readonly StagedFile[], staging: string): Promise<string> {
  const { bytesMax } = submissionLimits;
  if (files.reduce((sum, { entry }) => sum + entry.bytes, 0) > bytesMax)
    throw new FolderError(
      `Its files total more than ${bytesMax / 2 ** 20} MiB. Submit only the source files.`,
    );
  const contents = [];
  for (const { directory, entry, as } of files) contents.push([as, await contentDigest(directory, [entry])]);
  return stageOnce(
    staging,
    `files-${hash('sha256', JSON.stringify(contents)).slice(0, 16)}`,
    async (scratch) => {
      const folder = join(scratch, 'files');
      for (const { directory, entry, as } of files) {
        await mkdir(dirname(join(folder, as)), { recursive: true });
        await copyFile(join(directory, entry.path), join(folder, as));
      }
      return folder;
    },
  );
}
