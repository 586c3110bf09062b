/** Creates folders for programs, and protects those folders from changes by other users. */
import { chmod, lstat, mkdir } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { usage } from '../support/lab-error.ts';
import { isRoot } from './sandbox-user.ts';

/**
 * Creates the folder for copies of students' submissions. Other users may not list the folder, because a
 * build could leave a setuid program there. If the lab runs as root, other users may still traverse the
 * folder. Each submission then runs as a separate sandbox user, who must be able to reach that submission's
 * files.
 */
export async function makeWorkFolder(path: string): Promise<void> {
  const mode = isRoot() ? 0o711 : 0o700;
  // The umask limits the mode of a new folder.
  if ((await mkdir(path, { recursive: true, mode })) !== undefined) await chmod(path, mode);
}

/**
 * Returns the folder with this name in the temporary directory, and creates the folder if necessary.
 * @throws LabError `usage` if another user owns the folder
 */
export async function ownTemporaryFolder(name: string): Promise<string> {
  const folder = join(tmpdir(), name);
  await makeWorkFolder(folder).catch(() => undefined);
  const found = await lstat(folder);
  if (!found.isDirectory() || found.uid !== process.getuid?.())
    throw usage(`${folder} is not a folder owned by this user. Remove it, and try again.`);
  return folder;
}
