/** The entries of a results folder that each call writes again. A dated folder is new, and so replaces nothing. */
import { readdir, readFile, rename, rm, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { contentsOf, datedName, headOf, isRunLink, ownershipOf, removeLabFiles } from './lab-files.ts';
import { parseJson } from './parse-json.ts';

export const latestLink = 'latest';
/** The exit code of the call whose reports are in the results folder itself. */
export const exitCodeFile = '.exit-code.json';

const stageFolder =
  /^(?:api|conformance|crash-points|scenarios|aimed|search|course-tests|adapter-check|earlier-steps|later-items|last-failures|rules)$/;
/** The rest of the name is that of a reproducer, or of a test that uses the testkit. */
const namedFolder = /^(?:replay|rules)-/;
const topFile =
  /^(?:(?:verify|findings|failure)\.html|junit\.xml|summary\.md|\.exit-code\.json|step(?:s|-.*)\.json)$/;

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
  exitCodeFile,
];

/** The files in which a call, a stage and a run record their exit code. */
const records = [exitCodeFile, 'rules.json', 'api.json', 'results.json'];

/** A schema would load its library at the start of every command. Any other content counts as a pass. */
interface ExitRecord {
  readonly exitCode?: unknown;
  /** The exit code of a run or a stage counts expected failures too, but its reports do not. */
  readonly expectedFailures?: ExitRecord | null;
}

/** Reports count as a pass unless the lab has recorded another exit code beside them. */
async function mayShowPass(folder: string): Promise<boolean> {
  const ownFile = async (names: readonly string[]): Promise<string | undefined> => {
    for (const path of names.map((name) => join(folder, name)))
      if ((await ownershipOf(path)) === 'lab') return path;
    return undefined;
  };
  const file = await ownFile(records);
  if (file === undefined) return (await ownFile(reports)) !== undefined;
  const record = parseJson(await readFile(file, 'utf8')) as ExitRecord | null | undefined;
  const exitCode = (record?.expectedFailures ?? record)?.exitCode;
  return !Number.isInteger(exitCode) || exitCode === 0;
}

/** Removes the reports of a call or a stage unless they are known to show no pass. */
export async function removePass(folder: string): Promise<void> {
  if (await mayShowPass(folder)) for (const name of reports) await removeLabFiles(join(folder, name));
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
  if (!isInput(latest) && (await mayShowPass(latest))) await removeLatest(out);
}
