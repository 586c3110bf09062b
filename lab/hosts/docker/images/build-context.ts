/** The files of a project that the engine gets for a build. The folder may be untrusted, and is only read. */
import { createReadStream } from 'node:fs';
import { lstat, readFile, readlink } from 'node:fs/promises';
import { join, relative } from 'node:path';
import { Readable } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import dockerignoreModule from '@balena/dockerignore';
import { pack, type Pack } from 'tar-stream';
import { entriesUnder } from '../../../support/entries-under.ts';

/** The package exports the function itself, but its types declare a default export. */
const dockerignore = dockerignoreModule as unknown as typeof dockerignoreModule.default;

const textBytesMax = 65_536;

/** Returns undefined unless the path is a small regular file. */
export async function readSmallFile(path: string): Promise<string | undefined> {
  const file = await lstat(path).catch(() => undefined);
  return file?.isFile() === true && file.size <= textBytesMax ? readFile(path, 'utf8') : undefined;
}

/**
 * Lists the files and symlinks in `directory`, without following symlinks. Omits what .dockerignore lists, and
 * what cannot be sent to the engine: pipes, sockets and names that are not UTF-8.
 */
export async function contextFiles(
  directory: string,
  dockerfile: string,
  isLeftOut: (path: string) => boolean,
): Promise<string[]> {
  const rules = dockerignore({ ignorecase: false }).add(
    (await readSmallFile(join(directory, '.dockerignore'))) ?? '',
  );
  return (await entriesUnder(directory))
    .filter((entry) => entry.isFile() || entry.isSymbolicLink())
    .map((entry) => relative(directory, join(entry.parentPath, entry.name)))
    .filter((file) => !file.includes('\ufffd') && !isLeftOut(file))
    // Many a .dockerignore lists the Dockerfile, which the engine needs anyway.
    .filter((file) => file === dockerfile || !rules.ignores(file));
}

/** Returns a tar archive. It fails with the error of a file that cannot be read. */
export function contextArchive(directory: string, files: readonly string[]): Readable {
  const archive = pack();
  addFiles(archive, directory, files).then(
    () => archive.finalize(),
    (error: unknown) => archive.destroy(error as Error),
  );
  return Readable.from(archive, { objectMode: false });
}

async function addFiles(archive: Pack, directory: string, files: readonly string[]): Promise<void> {
  for (const name of files) {
    const path = join(directory, name);
    const file = await lstat(path);
    const { mode, mtime, size } = file;
    if (file.isSymbolicLink()) {
      const header = { name, mode, mtime, type: 'symlink', linkname: await readlink(path) } as const;
      await new Promise((resolve) => archive.entry(header, '', resolve));
    } else await pipeline(createReadStream(path), archive.entry({ name, mode, mtime, size }));
  }
}
