/** Finds the text files of a project whose content has changed. */
import { hash } from 'node:crypto';
import { readdirSync, readFileSync, statSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { LabError, messageOf } from '../../support/lab-error.ts';
import { isClutter } from '../../hosts/project/file-names.ts';

const generatedFolders = ['build', 'classes', 'dist', 'target', 'venv'];
/** Logs, and the backups and temporary files of editors. */
const ignoredFile = /(?:~|\.(?:log|tmp|bak|sw[a-p])|^#.*#|___jb_\w+___)$/;
const textBytesMax = 4 * 2 ** 20;
/** The errors for a path that has vanished or is not the user's. */
const ignoredErrors = ['ENOENT', 'ENOTDIR', 'EACCES', 'ELOOP'];

/** The digest of each file, by its path. */
export type SourceDigests = ReadonlyMap<string, string>;

interface ScannedFile {
  readonly version: string;
  /** Undefined unless it is a text file. */
  readonly digest: string | undefined;
}

/**
 * Returns a function that scans the project. It is polled, because many file systems send no events for changes from
 * outside: Windows drives in WSL, network shares, and the shared folders of containers and virtual machines.
 * @param out the folder for the lab's output
 */
export function sourceScanner(root: string, out: string): () => SourceDigests {
  let known = new Map<string, ScannedFile>();

  function read(path: string): ScannedFile {
    const stats = statSync(path);
    const version = [stats.ino, stats.size, stats.mtimeMs, stats.ctimeMs].join();
    const last = known.get(path);
    if (last?.version === version) return last;
    const content = stats.isFile() && stats.size <= textBytesMax ? readFileSync(path) : undefined;
    return { version, digest: content?.includes(0) === false ? hash('sha256', content) : undefined };
  }

  function* filesIn(folder: string): Generator<[string, ScannedFile]> {
    for (const entry of unlessGone(folder, () => readdirSync(folder, { withFileTypes: true })) ?? []) {
      const path = join(folder, entry.name);
      if (isClutter(entry.name)) continue;
      if (entry.isDirectory()) {
        if (!generatedFolders.includes(entry.name) && resolve(path) !== resolve(out)) yield* filesIn(path);
        continue;
      }
      const file = ignoredFile.test(entry.name) ? undefined : unlessGone(path, () => read(path));
      if (file !== undefined) yield [path, file];
    }
  }

  return () => {
    known = new Map(filesIn(root));
    return new Map(
      [...known].flatMap(([path, { digest }]) => (digest === undefined ? [] : [[path, digest]])),
    );
  };
}

function unlessGone<T>(path: string, read: () => T): T | undefined {
  try {
    return read();
  } catch (error) {
    if (ignoredErrors.includes((error as NodeJS.ErrnoException).code ?? '')) return undefined;
    throw new LabError('environment', `cannot watch ${path}: ${messageOf(error)}. Omit --watch.`);
  }
}
