import type { Dirent, Stats } from 'node:fs';
import { lstat, readdir } from 'node:fs/promises';
import { join } from 'node:path';

/** The unit of `st_blocks` on every file system. */
const blockBytes = 512;

export interface DiskUse {
  readonly bytes: number;
  /** The number of files, folders and symlinks. */
  readonly files: number;
}

/**
 * Returns the disk usage of a directory, recursively. Symlinks are counted but not followed, because they may
 * lead outside the directory. A file that is deleted during the scan counts as 0 bytes. An unreadable folder
 * counts as infinitely large.
 * @param sizeOf returns a file's size. By default, the holes of a sparse file do not count.
 */
export async function diskUseOf(
  directory: string,
  sizeOf = ({ blocks }: Stats): number => blocks * blockBytes,
): Promise<DiskUse> {
  let bytes = 0;
  let files = 0;
  const open = [directory];
  for (let folder = open.pop(); folder !== undefined; folder = open.pop()) {
    const within = folder;
    const entries = await readdir(within, { withFileTypes: true }).catch((error: unknown) => {
      if ((error as NodeJS.ErrnoException).code === 'EACCES') bytes = Infinity;
      return [] as Dirent[];
    });
    files += entries.length;
    open.push(...entries.filter((entry) => entry.isDirectory()).map(({ name }) => join(within, name)));
    const sizes = await Promise.all(
      entries
        .filter((entry) => entry.isFile())
        .map(({ name }) => lstat(join(within, name)).then(sizeOf, () => 0)),
    );
    bytes = sizes.reduce((sum, size) => sum + size, bytes);
  }
  return { bytes, files };
}
