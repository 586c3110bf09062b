/** Chooses where the lab writes, so that it leaves nothing in a folder that is not the user's own. */
import { hash } from 'node:crypto';
import { existsSync } from 'node:fs';
import { access, constants, readdir, stat, writeFile } from 'node:fs/promises';
import { isAbsolute, join, relative, resolve } from 'node:path';
import { ownTemporaryFolder } from '../../os/work-folder.ts';
import { openOutput } from '../../support/make-folder.ts';

const defaultResultsFolder = 'store';
/** The default if the project has a package named `store`. */
const otherStore = 'raft-lab-store';

/** Whether the user owns the folder and has not made it read-only. Root could write to any folder. */
export async function isOwnFolder(path: string): Promise<boolean> {
  try {
    await access(path, constants.W_OK);
    const { uid, mode } = await stat(path);
    return uid === (process.getuid?.() ?? uid) && (mode & constants.S_IWUSR) !== 0;
  } catch {
    return false;
  }
}

export function isWritable(path: string): Promise<boolean> {
  return access(path, constants.W_OK).then(
    () => true,
    () => false,
  );
}

/** Returns a path in the user's temporary folder that stands in for `folder`. It is the same in every call. */
export async function standInFor(folder: string, purpose: string): Promise<string> {
  const name = `${purpose}-${hash('sha256', resolve(folder)).slice(0, 8)}`;
  return join(await ownTemporaryFolder(`raft-lab-${process.getuid?.()}`), name);
}

/**
 * Creates the folder for reports and reproducers, and returns its path.
 * @param out the value of `--out`
 * @param mayUse decides whether the default folder may be used. Otherwise, a temporary one stands in for it.
 */
export async function openResultsFolder(out: string | undefined, mayUse = isOwnFolder): Promise<string> {
  const wanted = out ?? ((await isPackage(defaultResultsFolder)) ? otherStore : defaultResultsFolder);
  const isNew = out === undefined && !existsSync(wanted);
  const isUsable = out !== undefined || (await mayUse(isNew ? '.' : wanted));
  const store = isUsable ? wanted : await standInFor('.', 'store');
  await openOutput(store);
  // The folder is usually inside the user's repository, and must not show up in `git status`.
  if (isNew && isUsable) await writeFile(join(store, '.gitignore'), '*\n');
  return store;
}

export const sourceFile =
  /\.(?:go|py|rs|java|kt|scala|clj|[cm]?[jt]s|c|cc|cpp|h|hpp|cs|rb|exs?|erl|zig|swift|hs|ml)$/;

/** Whether a folder holds the user's source code, and no runs or failures that earlier calls stored. */
export async function isPackage(folder: string): Promise<boolean> {
  const namesIn = (path: string): Promise<string[]> => readdir(path).catch(() => []);
  const names = await namesIn(folder);
  if (['latest', 'last-failures', 'drill-mistakes'].some((name) => names.includes(name))) return false;
  const below = await Promise.all(names.map((name) => namesIn(join(folder, name))));
  return [...names, ...below.flat()].some((name) => sourceFile.test(name));
}

const labEntry =
  /^(?:\d{8}T\d{6}-.*|latest|last-failures|drill-mistakes|drill\.json|steps\.json|junit\.xml|summary\.md|(?:verify|findings|failure)\.html)$/;
/** A folder of reports has one of these files. */
const labReports = ['rules.json', 'api.json', 'reproducer.json', 'journal.jsonl'];

/**
 * Lists the lab's own output in a project, relative to its folder. The rest of `store` belongs to the project,
 * which may have a package of that name.
 */
export async function labOutputIn(folder: string, out = defaultResultsFolder): Promise<string[]> {
  const stores = new Set([defaultResultsFolder, relative(folder, out)]);
  const found = [];
  for (const store of [...stores].filter((path) => !path.startsWith('..') && !isAbsolute(path)))
    for (const name of await readdir(join(folder, store)).catch(() => []))
      if (labEntry.test(name) || labReports.some((file) => existsSync(join(folder, store, name, file))))
        found.push(join(store, name));
  return found;
}
