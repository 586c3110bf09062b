import type { Dirent } from 'node:fs';
import { readdir, stat } from 'node:fs/promises';
import { join, relative, resolve } from 'node:path';
import { LabError, messageOf, usage } from '../../lab-error.ts';
import { inParallel } from '../../links/in-parallel.ts';
import { manifestName } from './find-node.ts';
import { isLeftOut, readSubmission } from './read-submission.ts';
import { shareOf, type Share } from './share.ts';
import type { Submission } from './submission.ts';
import { isArchive, withoutEnding } from './unpack.ts';

const whole: Share = { number: 1, of: 1 };
/** Each submission that is being read has files open, of which a process may have a thousand. */
const readAtOnceMax = 32;
/** Folders in folders, as systems for courses and students pack them. */
const depthMax = 5;

/**
 * Every folder and every archive of a class is a submission, in the order of their names. A folder with a node
 * of its own is a class of one, and so is one without any: an autograder's only student forgot the manifest.
 * @param out the folder for grades; it may lie among the submissions, but in none of them. Archives are
 * unpacked there
 * @param share only these are read
 * @throws LabError `usage` if there is nothing to grade
 */
export async function findSubmissions(
  directory: string,
  out: string,
  share = whole,
): Promise<readonly Submission[]> {
  const all = await submissionsIn(directory, resolve(out));
  const submissions = await inParallel(
    readAtOnceMax,
    shareOf(all, share).map((path) => () => readSubmission(path, join(resolve(out), 'unpacked'))),
  );
  const around = submissions.find((one) => isWithin(resolve(out), one.directory));
  if (around !== undefined)
    throw usage(`${out} lies in the submission ${around.id}; name another place for the grades with --out.`);
  return submissions;
}

async function submissionsIn(directory: string, out: string): Promise<readonly Buffer[]> {
  const names = await readdir(directory, { encoding: 'buffer' }).catch((cause: unknown) => {
    throw new LabError('usage', `cannot read the submissions in ${directory}: ${messageOf(cause)}`, {
      cause,
    });
  });
  const itself = [Buffer.from(resolve(directory))];
  if (names.some((name) => isNode(name.toString()))) return itself;
  const inside = Buffer.from(join(resolve(directory), '/'));
  const folders: Buffer[] = [];
  const archives: Buffer[] = [];
  for (const name of names.toSorted((a, b) => Buffer.compare(a, b))) {
    const path = Buffer.concat([inside, name]);
    if (name.toString().startsWith('.') || path.equals(Buffer.from(out))) continue;
    const stats = await stat(path).catch(() => undefined);
    if (stats?.isDirectory() === true) folders.push(path);
    else if (stats?.isFile() === true && isArchive(name.toString())) archives.push(path);
  }
  // Somebody unpacked these already.
  const unpacked = (archive: Buffer): boolean =>
    folders.some((folder) => String(folder) === withoutEnding(String(archive)));
  const packed = archives.filter((archive) => !unpacked(archive));
  const all = [...folders, ...packed].toSorted((a, b) => Buffer.compare(a, b));
  const [folder] = folders;
  // The clone of a classroom has one folder around all submissions.
  if (all.length === 1 && folder !== undefined && (await holdsSeveral(folder.toString())))
    return submissionsIn(folder.toString(), out);
  if (packed.length > 0 || (await someHold(folders.map(String)))) return all;
  if (names.length > 0 && !isWithin(out, resolve(directory))) return itself;
  throw usage(
    `${directory} holds no submissions: expected folders or archives, each with a ${manifestName} or a raft.go (docs/grading.md).`,
  );
}

/** Files that make a node of their folder. */
function isNode(name: string): boolean {
  return name === manifestName || name === 'raft.go';
}

async function holdsSeveral(folder: string): Promise<boolean> {
  const entries = await entriesOf(folder);
  if (entries.some(({ name }) => isNode(name))) return false;
  const inside = entries.filter((entry) => entry.isDirectory()).map(({ name }) => join(folder, name));
  let holding = entries.filter((entry) => entry.isFile() && isArchive(entry.name)).length;
  for (const one of inside) if (await someHold([one])) holding += 1;
  return holding > 1;
}

/** Whether there is a node, or an archive, in one of the folders or below. */
async function someHold(folders: readonly string[], depth = depthMax): Promise<boolean> {
  if (depth === 0) return false;
  for (const folder of folders) {
    const entries = await entriesOf(folder);
    if (entries.some((entry) => isNode(entry.name) || (entry.isFile() && isArchive(entry.name)))) return true;
    const inside = entries.filter((entry) => entry.isDirectory()).map(({ name }) => join(folder, name));
    if (await someHold(inside, depth - 1)) return true;
  }
  return false;
}

async function entriesOf(folder: string): Promise<readonly Dirent[]> {
  const entries = await readdir(folder, { withFileTypes: true }).catch(() => []);
  return entries.filter(({ name }) => !name.startsWith('.') && !isLeftOut(name) && name !== 'node_modules');
}

function isWithin(path: string, folder: string): boolean {
  return !relative(folder, path).startsWith('..');
}
