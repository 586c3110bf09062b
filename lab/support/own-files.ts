/**
 * Tells the lab's own files from what users keep or leave in its folders. Whatever is published or handed out takes
 * its files from here, because an instructor's clone may hold students' code and solutions.
 */
import { execFileSync } from 'node:child_process';
import { cpSync, existsSync, lstatSync, readdirSync } from 'node:fs';
import { join, relative, sep } from 'node:path';
import { LabError, messageOf } from './lab-error.ts';
import { labRoot } from './lab-root.ts';

/** What running the lab or a starter leaves behind. */
const leftovers = /^(?:\.cache|\.git|__pycache__|Cargo\.lock|classes|coverage|raft-node|store|target)$/;
const installed = /^(?:dist|node_modules)$/;
const listBytesMax = 2 ** 26;

/**
 * Returns the files below a folder of the lab, relative to that folder and sorted. In a clone, these are the files
 * that git tracks. The built package and a copy without `.git` have no such record, so only known leftovers are omitted.
 * @throws LabError `environment` if git cannot read the clone
 */
export function ownFiles(folder: string, root = labRoot): string[] {
  const isBuilt = relative(root, folder).split(sep)[0] === 'dist';
  if (isBuilt) return filesBelow(folder, [leftovers]).sort();
  if (!existsSync(join(root, '.git'))) return filesBelow(folder, [leftovers, installed]).sort();
  return trackedFiles(folder, root).filter((path) => isFile(join(folder, path)));
}

/** Copies the wanted files among `ownFiles(from)`. */
export function copyOwnFiles(from: string, to: string, isWanted = (_path: string): boolean => true): void {
  for (const path of ownFiles(from).filter(isWanted)) cpSync(join(from, path), join(to, path));
}

const isFile = (path: string): boolean => lstatSync(path, { throwIfNoEntry: false })?.isFile() === true;

function trackedFiles(folder: string, root: string): string[] {
  // Git refuses to discover a repository that another account owns, as in a shared installation.
  const repository = ['--git-dir', join(root, '.git'), '--work-tree', root];
  try {
    const options = { cwd: folder, encoding: 'utf8', stdio: 'pipe', maxBuffer: listBytesMax } as const;
    const listed = execFileSync('git', [...repository, 'ls-files', '-z'], options);
    // A file with a merge conflict is listed several times.
    return [...new Set(listed.split('\0').slice(0, -1))];
  } catch (cause) {
    throw new LabError(
      'environment',
      `cannot ask git which files in ${folder} are the lab's own: ${messageOf(cause)}\nInstall git, or clone the lab again.`,
      { cause },
    );
  }
}

function filesBelow(folder: string, ignored: readonly RegExp[]): string[] {
  return readdirSync(folder, { withFileTypes: true })
    .filter(({ name }) => !ignored.some((pattern) => pattern.test(name)))
    .flatMap((entry) => {
      if (!entry.isDirectory()) return entry.isFile() ? [entry.name] : [];
      return filesBelow(join(folder, entry.name), ignored).map((path) => `${entry.name}/${path}`);
    });
}
