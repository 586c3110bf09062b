/** The entries of a results folder that each call writes again. A dated folder is new, and so replaces nothing. */
import { readdir, rename, rm, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { contentsOf, datedName, headOf, isRunLink, removeLabFiles, signatures } from './lab-files.ts';

export const latestLink = 'latest';

const stageFolder =
  /^(?:api|conformance|crash-points|scenarios|aimed|search|course-tests|adapter-check|earlier-steps|later-items|last-failures|rules)$/;
/** The rest of the name is that of a reproducer, or of a test that uses the testkit. */
const namedFolder = /^(?:replay|rules)-/;
const topFile = /^(?:(?:verify|findings|failure)\.html|junit\.xml|summary\.md|step(?:s|-.*)\.json)$/;

const namesIn = (folder: string): Promise<string[]> => readdir(folder).catch(() => []);
const isFolder = async (path: string): Promise<boolean> =>
  (await stat(path).catch(() => undefined))?.isDirectory() === true;

/** Returns the path of a user's file that a call would overwrite or trip over. */
export async function obstacleIn(out: string): Promise<string | undefined> {
  for (const name of await namesIn(out)) {
    const path = join(out, name);
    if (name === latestLink && !(await isRunLink(path))) return path;
    if (stageFolder.test(name) && !(await isFolder(path))) return path;
    if (![stageFolder, namedFolder, topFile].some((pattern) => pattern.test(name))) continue;
    const obstacle = (await contentsOf(path)).files.find(({ ownership }) => ownership === 'in the way');
    if (obstacle !== undefined) return obstacle.path;
  }
  return undefined;
}

/** Removes `latest` if it is the lab's. If a copy has made it a folder, and the only one of its run, it is renamed. */
export async function removeLatest(out: string): Promise<void> {
  const path = join(out, latestLink);
  if (!(await isRunLink(path))) return;
  const entries = await readdir(out, { withFileTypes: true });
  if (!entries.some((entry) => entry.name === latestLink && entry.isDirectory()))
    return rm(path, { force: true });
  const run = /"run": "([^"/]+)"/.exec((await headOf(join(path, 'results.json'))) ?? '')?.[1] ?? '';
  if (datedName.test(run) && entries.some(({ name }) => name === run)) return removeLabFiles(path);
  await rename(path, join(out, datedName.test(run) ? run : `${timeStamp((await stat(path)).mtime)}-copy`));
}

/** The start of a dated folder's name: `20270108T155759`. */
export function timeStamp(date: Date): string {
  return date.toISOString().replaceAll(/[-:]|\.\d+Z$/g, '');
}

/** The files that give the verdict of a call or a stage. */
const reports = [
  'summary.md',
  'junit.xml',
  'verify.html',
  'findings.html',
  'failure.html',
  'rules.html',
  'rules.json',
  'api.html',
  'api.json',
];

/** The first of these files that the lab has written decides. JUnit is last, because it cannot say that a call was undecided. */
const passes = [
  ['summary.md', signatures.summary, /^## PASS: /],
  ['verify.html', signatures.page, /<title>pass/],
  ['junit.xml', signatures.junit, /<testsuites [^>]*tests="(\d+)" failures="0" errors="0"(?! skipped="\1")/],
] as const;

async function reportsPass(folder: string): Promise<boolean> {
  for (const [name, own, pass] of passes) {
    const head = (await headOf(join(folder, name))) ?? '';
    if (own.test(head)) return pass.test(head);
  }
  return false;
}

/** Removes the reports of a call or a stage if the verdict is a pass. */
export async function removePass(folder: string): Promise<void> {
  if (await reportsPass(folder)) for (const name of reports) await removeLabFiles(join(folder, name));
}

/**
 * Removes every pass that could be taken for the result of the call that now begins, however that call ends. The
 * evidence of a failure stays, because the user may still be reading it, and so does each dated folder.
 * @param isInput whether the call reads this path
 */
export async function removeOldPasses(
  out: string,
  isInput: (path: string) => boolean = () => false,
): Promise<void> {
  await removePass(out);
  for (const name of await namesIn(out))
    if (stageFolder.test(name) && !isInput(join(out, name))) await removeOldPasses(join(out, name), isInput);
  const latest = join(out, latestLink);
  if (!isInput(latest) && (await reportsPass(latest))) await removeLatest(out);
}
