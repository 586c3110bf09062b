/** The folder with the logs of the examined nodes. */
import { readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { NodeLogs } from '../../formats/history/free-form-lines.ts';
import type { NodeId } from '../../formats/history/history.ts';
import type { NodeOutput } from '../report/node-output.ts';
import { ifPresent } from './if-present.ts';
import { writeError } from '../../support/lab-error.ts';
import { makeFolder } from '../../support/make-folder.ts';

/** Creates the folder, and removes the logs of an earlier examination, to which the nodes would append. */
export async function clearLogs(directory: string): Promise<void> {
  try {
    await makeFolder(directory);
    const nodes = await nodesIn(directory);
    await Promise.all(nodes.map((node) => rm(join(directory, `${node}.log`), { force: true })));
  } catch (cause) {
    throw writeError(`cannot write to ${directory}`, cause, '--out chooses another folder.');
  }
}

/** Replaces the logs with those of simulated nodes. */
export async function writeLogs(directory: string, logs: NodeLogs): Promise<void> {
  await clearLogs(directory);
  for (const [node, log] of logs) await writeFile(join(directory, `${node}.log`), log);
}

export async function readLogs(directory: string): Promise<NodeOutput> {
  const logs = new Map<NodeId, string>();
  for (const node of await nodesIn(directory))
    logs.set(node, (await ifPresent(readFile(join(directory, `${node}.log`), 'utf8'))) ?? '');
  return { logs, path: directory };
}

async function nodesIn(directory: string): Promise<NodeId[]> {
  const files = (await ifPresent(readdir(directory))) ?? [];
  return files.flatMap((file) => /^(n\d+)\.log$/.exec(file)?.[1] ?? []).sort();
}
