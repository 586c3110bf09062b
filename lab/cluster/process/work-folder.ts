/** Folders from which programs are started that other users must not change. */
import { lstat, mkdir } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { usage } from '../../support/lab-error.ts';
import { isRoot } from './own-user.ts';

/**
 * Makes the folder of the copies. It is closed to other accounts, since a build could leave a program there
 * that has its user's rights. If root grades, each copy's own user must get through.
 */
export async function makeWorkFolder(path: string): Promise<void> {
  await mkdir(path, { recursive: true, mode: isRoot() ? 0o711 : 0o700 });
}

/**
 * A folder with this name among the temporary files, the same each time.
 * @throws LabError `usage` if somebody else has made it
 */
export async function ownTemporaryFolder(name: string): Promise<string> {
  const folder = join(tmpdir(), name);
  await makeWorkFolder(folder).catch(() => undefined);
  const found = await lstat(folder);
  if (!found.isDirectory() || found.uid !== process.getuid?.())
    throw usage(`${folder} is not a folder of this user's. Remove it, and try again.`);
  return folder;
}
