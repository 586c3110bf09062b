/** The output folder of `grade` and `merge`. It is private, and no file of the user's is replaced in it. */
import { existsSync } from 'node:fs';
import { appendFile, chmod, readdir, readFile, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { makePrivate } from '../../../hosts/project/own-folders.ts';
import { outputError, usage } from '../../../support/lab-error.ts';
import { contentsOf, headOf } from '../../../support/lab-files.ts';
import { makeFolder, openOutput } from '../../../support/make-folder.ts';

/** The journal's file name in the output folder. */
export const journalName = 'journal.jsonl';

/** The files that identify a folder of grades, and how they begin. A killed grader can leave less than a line. */
const records = {
  [journalName]: /^(?:\{"(?:class|submission|cluster)":|$)/,
  'grades.csv': /^submission,name,score,/,
};
const files = [journalName, `${journalName}.unsigned`, 'grades.csv', 'junit.xml', 'index.html'];
const folders = ['submissions', 'shares', 'calibration'];
/** The code that creates these decides who may enter them. */
const [copies, unpacked] = ['work', 'unpacked'];
const entries = [...files, ...folders, copies, unpacked];

/**
 * Creates the folder if it does not exist.
 * @throws LabError `usage` if grading would replace something there that the lab did not write
 */
export async function openGradesFolder(out: string): Promise<void> {
  const obstacle = await obstacleIn(out);
  if (obstacle !== undefined)
    throw usage(
      `The grades would replace ${obstacle}, which the lab did not write. Move it, or choose another folder with --out.`,
    );
  await openOutput(out);
}

async function obstacleIn(out: string): Promise<string | undefined> {
  let hasGrades = false;
  for (const [name, start] of Object.entries(records)) {
    const head = await headOf(join(out, name));
    if (head !== undefined && start.test(head)) hasGrades = true;
    else if (head !== undefined && name === journalName) return join(out, name);
  }
  if (hasGrades) return undefined;
  // Archives are unpacked before there is a record, and replace nothing.
  for (const name of entries.filter((each) => each !== unpacked)) {
    const foreign = (await contentsOf(join(out, name))).files.find(({ ownership }) => ownership !== 'lab');
    if (foreign !== undefined) return foreign.path;
  }
  return undefined;
}

/**
 * Hides the grades from other accounts and from git. If the folder also has other files, or is for all accounts like
 * /tmp, it is not the lab's to close, and only the lab's entries are hidden.
 */
export async function hideGrades(out: string): Promise<void> {
  try {
    const sticky = 0o1000;
    const isOnlyForGrades =
      ((await stat(out)).mode & sticky) === 0 &&
      (await readdir(out)).every(
        (name) => entries.includes(name) || /^\.(?:gitignore$|raft-lab-)/.test(name),
      );
    if (isOnlyForGrades) await makePrivate(out);
    if (await isOpenToOthers(out)) await closeEntries(out);
    await ignoreInGit(out, isOnlyForGrades);
  } catch (cause) {
    throw outputError(out, cause, '--out');
  }
}

export async function isOpenToOthers(path: string): Promise<boolean> {
  return ((await stat(path)).mode & 0o077) !== 0;
}

async function closeEntries(out: string): Promise<void> {
  await makeFolder(join(out, 'submissions'));
  for (const name of [...files, ...folders].filter((each) => existsSync(join(out, each))))
    await chmod(join(out, name), files.includes(name) ? 0o600 : 0o700);
}

/** Adds the missing patterns to the folder's `.gitignore`, which may be the user's. */
async function ignoreInGit(out: string, isOnlyForGrades: boolean): Promise<void> {
  const file = join(out, '.gitignore');
  const text = existsSync(file) ? await readFile(file, 'utf8') : '';
  const present = text.split(/\r?\n/);
  if (present.includes('*')) return;
  const wanted = isOnlyForGrades && text === '' ? ['*'] : entries.map((name) => `/${name}`);
  const missing = wanted.filter((pattern) => !present.includes(pattern));
  if (missing.length > 0)
    await appendFile(file, `${present.at(-1) === '' ? '' : '\n'}${missing.join('\n')}\n`);
}
