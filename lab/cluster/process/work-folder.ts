/** Folders for programs that other users must not be able to modify. */
import { lstat, mkdir } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { usage } from '../../support/lab-error.ts';
import { isRoot } from './sandbox-user.ts';

/**
 * Creates the folder for copies of students' submissions. Other accounts cannot list it, because a build
 * could leave a setuid program there. If the lab runs as root, they may traverse it, so that each sandbox
 * user can reach its own submission.
 */
export async function makeWorkFolder(path: string): Promise<void> {
  await mkdir(path, { recursive: true, mode: isRoot() ? 0o711 : 0o700 });
}

/**
 * Returns the folder with this name in the temporary directory, and creates it if necessary.
 * @throws LabError `usage` if another user owns it
 */
export async function ownTemporaryFolder(name: string): Promise<string> {
  const folder = join(tmpdir(), name);
  await makeWorkFolder(folder).catch(() => undefined);
  const found = await lstat(folder);
  if (!found.isDirectory() || found.uid !== process.getuid?.())
    throw usage(`${folder} is not a folder owned by this user. Remove it, and try again.`);
  return folder;
}
