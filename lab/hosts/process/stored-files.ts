import { constants } from 'node:fs';
import { lstat, readdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { StoredFile } from '../../disks/file-damage.ts';

const flag = constants.O_WRONLY | constants.O_TRUNC | constants.O_NOFOLLOW;

/**
 * Reads the writable files of a node that is down. Symbolic and hard links are left out, because they may lead to
 * a file that the lab does not own.
 */
export async function storedFiles(dataDirectory: string, path = ''): Promise<StoredFile[]> {
  const location = join(dataDirectory, path);
  const status = await lstat(location);
  if (status.isFile() && status.nlink === 1 && (status.mode & constants.S_IWUSR) !== 0) {
    const replace: StoredFile['replace'] = (content) => writeFile(location, content, { flag });
    return [{ path, modifiedMs: status.mtimeMs, content: await readFile(location), replace }];
  }
  const files: StoredFile[] = [];
  for (const name of status.isDirectory() ? await readdir(location) : [])
    files.push(...(await storedFiles(dataDirectory, join(path, name))));
  return files;
}
