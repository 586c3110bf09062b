/** Chooses where the lab writes, so that it leaves nothing in a folder that is not the user's own. */
import { hash } from 'node:crypto';
import { existsSync } from 'node:fs';
import { access, chmod, chown, constants, readdir, stat, writeFile } from 'node:fs/promises';
import { dirname, isAbsolute, join, relative, resolve } from 'node:path';
import { ownTemporaryFolder } from '../../os/work-folder.ts';
import { usage } from '../../support/lab-error.ts';
import { formerResultEntries } from '../../formats/migrate/names.ts';
import { datedName, headOf } from '../../support/lab-files.ts';
import { openOutput } from '../../support/make-folder.ts';
import { obstacleIn } from '../../support/results-folder.ts';

const defaultResultsFolder = 'store';
/** Takes the place of a folder that has files of the user, such as a package named `store`. */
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
 * Returns the folders that may take the results, best first. The second is for a user's file in the way of the first.
 * @param out the value of `--out`
 * @param mayUse decides whether a default folder may be used. Otherwise, a temporary one stands in for it.
 */
export async function resultsFolders(out: string | undefined, mayUse = isOwnFolder): Promise<string[]> {
  if (out !== undefined) return [out, join(out, otherStore)];
  const names = (await isPackage(defaultResultsFolder)) ? [otherStore] : [defaultResultsFolder, otherStore];
  const folders = names.map(async (name) =>
    (await mayUse(existsSync(name) ? name : '.')) ? name : standInFor('.', 'store'),
  );
  return [...new Set(await Promise.all(folders))];
}

/**
 * Creates the folder for reports and reproducers, and returns its path. No stage overwrites a user's file there.
 * @throws LabError `usage` if each of the `resultsFolders` has such a file
 */
export async function openResultsFolder(out: string | undefined, mayUse = isOwnFolder): Promise<string> {
  return createResultsFolder(await chooseResultsFolder(out, mayUse), out === undefined);
}

/** Like `openResultsFolder`, but creates nothing. */
export async function chooseResultsFolder(out: string | undefined, mayUse = isOwnFolder): Promise<string> {
  const obstacles: string[] = [];
  for (const folder of await resultsFolders(out, mayUse)) {
    const obstacle = await obstacleIn(folder);
    if (obstacle === undefined) return folder;
    obstacles.push(obstacle);
  }
  const paths = obstacles.join(' and ');
  throw usage(
    `The results would replace ${paths}, which the lab did not write. Choose another folder with --out.`,
  );
}

const ignoresAll = '*\n';

async function createResultsFolder(folder: string, isDefault: boolean): Promise<string> {
  const isNew = !existsSync(folder);
  await openOutput(folder);
  const gitignore = join(folder, '.gitignore');
  // The folder is usually inside the user's repository, and must not show up in `git status`.
  if (isNew && isDefault) await writeFile(gitignore, ignoresAll);
  // A default folder belongs to the project's owner, because `isOwnFolder` must accept it again in the next call.
  if (isDefault && (await headOf(gitignore)) === ignoresAll) await makePrivate(folder, (await stat('.')).uid);
  else if (isNew) await makePrivate(folder);
  return folder;
}

/**
 * Closes a folder to other accounts, because reports quote source code and the nodes' output. Under sudo or in a
 * container, root hands the folder to the account that will read the reports.
 */
export async function makePrivate(folder: string, owner?: number): Promise<void> {
  const reader = owner ?? Number(process.env.SUDO_UID ?? (await ownerAbove(resolve(folder))));
  try {
    if (process.getuid?.() === 0 && reader !== 0 && (await stat(folder)).uid === 0)
      await chown(folder, reader, -1);
    await chmod(folder, 0o700);
  } catch {
    // The file system has no owners or modes, or the folder belongs to another account.
  }
}

/** Returns the owner of the nearest parent that is not root's, or 0. */
async function ownerAbove(path: string): Promise<number> {
  const { uid } = await stat(dirname(path));
  return uid !== 0 || dirname(path) === path ? uid : ownerAbove(dirname(path));
}

export const sourceFile =
  /\.(?:go|py|rs|java|kt|scala|clj|[cm]?[jt]s|c|cc|cpp|h|hpp|cs|rb|exs?|erl|zig|swift|hs|ml)$/;

/** Whether a folder holds the user's source code, and no runs or failures that earlier calls stored. */
export async function isPackage(folder: string): Promise<boolean> {
  const namesIn = (path: string): Promise<string[]> => readdir(path).catch(() => []);
  const names = await namesIn(folder);
  const stored = ['latest', 'last-failures', ...formerResultEntries];
  if (names.some((name) => stored.includes(name) || datedName.test(name))) return false;
  const below = await Promise.all(names.map((name) => namesIn(join(folder, name))));
  return [...names, ...below.flat()].some((name) => sourceFile.test(name));
}

const labEntry =
  /^(?:\d{8}T\d{6}-.*|latest|last-failures|steps\.json|junit\.xml|summary\.md|(?:verify|findings|failure)\.html)$/;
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
      if (
        labEntry.test(name) ||
        formerResultEntries.includes(name) ||
        labReports.some((file) => existsSync(join(folder, store, name, file)))
      )
        found.push(join(store, name));
  return found;
}
