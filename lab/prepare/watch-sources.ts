/** Reports changes to the source files of a project. */
import { createHash } from 'node:crypto';
import { readdirSync, readFileSync, watch, type FSWatcher } from 'node:fs';
import { join, resolve } from 'node:path';
import { LabError, messageOf } from '../support/lab-error.ts';
import { manifestName } from './file-names.ts';
import { sourceFile } from './own-folders.ts';

const buildFiles = [
  manifestName,
  'Cargo.toml',
  'Dockerfile',
  'go.mod',
  'Makefile',
  'package.json',
  'pom.xml',
];
const generatedFolders = ['__pycache__', 'build', 'classes', 'dist', 'node_modules', 'target', 'venv'];
/** An editor may save in several operations, such as a write and a rename. */
const settleMs = 100;
/** The errors for a path that has vanished or is not the user's. */
const ignoredErrors = ['ENOENT', 'ENOTDIR', 'EACCES'];

interface Listener {
  onChange(): void;
  onError(error: unknown): void;
}

/**
 * Watches folders rather than files, which editors replace. Only a change of content counts, so that a build
 * which generates source files cannot cause a loop.
 * @param out the folder for the lab's output
 */
export function watchSources(root: string, out: string, listener: Listener): Disposable {
  const watchers: FSWatcher[] = [];
  let timer: NodeJS.Timeout | undefined;
  let digest = scan(root);

  function close(): void {
    clearTimeout(timer);
    for (const watcher of watchers.splice(0)) watcher.close();
  }

  function onEvent(): void {
    timer ??= setTimeout(compare, settleMs);
  }

  function compare(): void {
    const before = digest;
    close();
    timer = undefined;
    try {
      digest = scan(root);
    } catch (error) {
      listener.onError(error);
    }
    if (digest !== before) listener.onChange();
  }

  /** Watches the folder and those below it, and returns the digest of their sources. */
  function scan(folder: string): string {
    const hash = createHash('sha256');
    const entries = unlessGone(folder, () => {
      watchers.push(watch(folder, onEvent).on('error', onEvent));
      return readdirSync(folder, { withFileTypes: true });
    });
    let isEmpty = true;
    for (const entry of (entries ?? []).filter(({ name }) => !name.startsWith('.'))) {
      const { name } = entry;
      const path = join(folder, name);
      let content;
      if (entry.isDirectory() && !generatedFolders.includes(name) && resolve(path) !== resolve(out))
        content = scan(path);
      if (entry.isFile() && (sourceFile.test(name) || buildFiles.includes(name)))
        content = unlessGone(path, () => readFileSync(path, 'utf8'));
      if (content === undefined || content === '') continue;
      hash.update(`${name}\0${content}\0`);
      isEmpty = false;
    }
    return isEmpty ? '' : hash.digest('hex');
  }

  return { [Symbol.dispose]: close };
}

function unlessGone<T>(path: string, read: () => T): T | undefined {
  try {
    return read();
  } catch (error) {
    if (ignoredErrors.includes((error as NodeJS.ErrnoException).code ?? '')) return undefined;
    throw new LabError('environment', `cannot watch ${path}: ${messageOf(error)}. Omit --watch.`);
  }
}
