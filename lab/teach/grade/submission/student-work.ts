/** Summarizes what a student wrote in a node, so that nodes can be compared whatever their names and plumbing. */
import { hash } from 'node:crypto';
import { dirname, join } from 'node:path';
import { ownEntries } from '../../sources/candidates.ts';
import { isLeftOut } from '../../../hosts/project/file-names.ts';
import { sourceFile } from '../../../hosts/project/own-folders.ts';
import { readPlumbing } from '../../sources/plumbing.ts';
import { raftName } from '../../sources/raft-sources.ts';
import { readSource, starterOf } from '../../sources/starters.ts';
import { readFolder } from '../../../support/read-folder.ts';
import type { SubmissionFiles, SubmittedWork } from './selection.ts';
import { formerStarterSources } from '../../../formats/migrate/submission.ts';
import { isHandedOut } from './starter-files.ts';
import { submissionLimits } from '../../../hosts/project/submission-limits.ts';

export async function workIn({ directory, digest, node }: SubmissionFiles): Promise<SubmittedWork> {
  const whole = (isUnchanged: boolean): SubmittedWork => ({ isUnchanged, main: digest, sources: new Set() });
  if ('problem' in node) return whole(false);
  if (node.course !== undefined) {
    const main = join(node.course, raftName);
    const isOwn = (path: string): boolean => dirname(path) === dirname(main) && !path.endsWith('_test.go');
    return (await readWork(directory, main, isOwn)) ?? whole(false);
  }
  const starter = 'steps' in node && node.steps === true ? await starterOf(directory, node) : undefined;
  if (starter === undefined) {
    const read = (paths: readonly string[]): Promise<(string | undefined)[]> =>
      Promise.all(paths.map((path) => readSource(directory, path)));
    // The student's file is missing if it was renamed, or uploaded without its folder.
    const listed = await read('simulation' in node ? (node.simulation?.sources.slice(0, 1) ?? []) : []);
    return whole(
      listed.includes(undefined) || (await read(formerStarterSources)).some((text) => isHandedOut(text)),
    );
  }
  const plumbing = await readPlumbing(starter);
  const isOwn = (path: string): boolean =>
    !plumbing.has(path) && !/^(?:target|store|(?:src\/)?plumbing)\//.test(path);
  return (await readWork(directory, starter.source, isOwn)) ?? whole(false);
}

async function readWork(
  directory: string,
  main: string,
  isOwn: (path: string) => boolean,
): Promise<SubmittedWork | undefined> {
  const text = await readSource(directory, main);
  if (text === undefined) return undefined;
  const sources = new Set<string>();
  for (const { path } of ownEntries(await readFolder(directory, submissionLimits, isLeftOut)))
    if (sourceFile.test(path) && isOwn(path)) sources.add(codeDigest(await readSource(directory, path)));
  return { isUnchanged: isHandedOut(text), main: codeDigest(text), sources };
}

export function codeDigest(text = ''): string {
  return hash('sha256', text.replaceAll('\r\n', '\n').trim());
}

/** Whether two nodes have the same code, although one may lack files, as a lone `raft.py` beside its project does. */
export function haveSameCode({ work: first }: SubmissionFiles, { work: second }: SubmissionFiles): boolean {
  if (first === undefined || first.main !== second?.main) return false;
  return first.sources.isSubsetOf(second.sources) || second.sources.isSubsetOf(first.sources);
}

export function hasWork({ work }: SubmissionFiles): boolean {
  return work?.isUnchanged === false;
}
