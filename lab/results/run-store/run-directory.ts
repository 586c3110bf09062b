import { lstat, mkdir, rename, rm, symlink, writeFile } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import { writeError } from '../../support/lab-error.ts';
import { isRunLink } from '../../support/lab-files.ts';
import { openOutput } from '../../support/make-folder.ts';
import { latestLink, removeLatest, timeStamp } from '../../support/results-folder.ts';
import type { Plan } from '../../formats/plan/plan.ts';
import { withRelativeWorkload } from '../../formats/plan/workload-file.ts';
import { nodeFile, type NodeRecord } from './node-record.ts';

export interface RunDirectory {
  /** The directory name, `<time>-<name>`. The process id is appended if that name is already taken. */
  readonly runId: string;
  readonly path: string;
}

/** Creates `<store>/<time>-<name>/`, and points the symlink `<store>/latest` at it. */
export async function createRunDirectory(
  store: string,
  name: string,
  plan: Plan,
  node?: NodeRecord,
): Promise<RunDirectory> {
  await openOutput(store);
  try {
    const runId = await makeTimedFolder(store, name);
    const path = resolve(store, runId);
    await fillRunDirectory(path, plan, node);
    await linkLatest(store, runId);
    return { runId, path };
  } catch (cause) {
    throw writeError(`cannot store the run in ${store}`, cause, '--out chooses another folder.');
  }
}

/** Replaces the symlink atomically by renaming, because calls may share the folder. A user's own `latest` stays. */
async function linkLatest(store: string, runId: string): Promise<void> {
  const [link, latest] = [join(store, `.latest-${runId}`), join(store, latestLink)];
  const existing = await lstat(latest).catch(() => undefined);
  if (existing !== undefined && !(await isRunLink(latest))) return;
  if (existing?.isDirectory() === true) await removeLatest(store);
  try {
    await symlink(runId, link);
    await rename(link, latest);
  } finally {
    await rm(link, { force: true });
  }
}

/** Writes the files that exist before the run starts: `plan.json` and `node.json`. */
export async function fillRunDirectory(path: string, plan: Plan, node?: NodeRecord): Promise<void> {
  await mkdir(join(path, 'nodes'), { recursive: true });
  await writePlanFile(path, plan);
  if (node !== undefined) await writeFile(join(path, nodeFile), `${JSON.stringify(node, null, 2)}\n`);
}

export async function writePlanFile(path: string, plan: Plan): Promise<void> {
  await writeFile(join(path, 'plan.json'), `${JSON.stringify(withRelativeWorkload(plan), null, 2)}\n`);
}

/** The maximum number of runs that one process can start in the same second. */
const sameSecondMax = 100;

/** Creates `<store>/<time>-<suffix>/`, and returns its name. */
export async function makeTimedFolder(store: string, suffix: string): Promise<string> {
  const stamp = timeStamp(new Date());
  for (let n = 0; ; n += 1) {
    const name = [stamp, suffix, ...(n > 0 ? [process.pid] : []), ...(n > 1 ? [n] : [])].join('-');
    try {
      await mkdir(join(store, name));
      return name;
    } catch (error) {
      const taken = error instanceof Error && 'code' in error && error.code === 'EEXIST';
      if (!taken || n === sameSecondMax) throw error;
    }
  }
}
