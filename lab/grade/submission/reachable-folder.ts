/**
 * If root grades, submissions run as users of their own (`own-user.ts`). This checks beforehand that another
 * user can reach the folders that a submission needs.
 */
import { execFile } from 'node:child_process';
import { hash } from 'node:crypto';
import { accessSync, constants } from 'node:fs';
import { tmpdir } from 'node:os';
import { delimiter, join, resolve } from 'node:path';
import { promisify } from 'node:util';
import { newOwnUser } from '../../cluster/process/own-user.ts';
import { makeWorkFolder, ownTemporaryFolder } from '../../cluster/process/work-folder.ts';
import { LabError, messageOf, usage } from '../../support/lab-error.ts';

const run = promisify(execFile);
const printClosed = 'for folder; do cd "$folder" 2>/dev/null || printf "%s\\n" "$folder"; done';

/**
 * The folder for the copies of submissions: below `out`, or among the temporary files if other users cannot
 * enter `out`, as below /root.
 * @param say takes warnings: about another folder, and about programs that submissions will not find
 * @throws LabError `usage` if a submission could not enter its own copy
 */
export async function reachableWork(out: string, say: (line: string) => void): Promise<string> {
  const beside = resolve(out, 'work');
  await makeWorkFolder(beside);
  const path = (process.env.PATH ?? '').split(delimiter).filter(isExecutable);
  const closed = await closedTo([...new Set([beside, tmpdir(), ...path])]);
  if (closed.includes(tmpdir()))
    throw usage(
      `If root grades, submissions run as users of their own. These cannot get into ${tmpdir()}, since it or a folder above it is closed to others. Name another place in TMPDIR, or open it: chmod o+x.`,
    );
  const programs = closed.filter((folder) => folder !== beside);
  if (programs.length > 0)
    say(
      `Submissions run as users of their own and do not find the programs in ${programs.join(', ')}, which are closed to others. Install for everybody what they need.`,
    );
  if (!closed.includes(beside)) return beside;
  // The same folder each time, so that a grading can go on with its builds, and its runs can be replayed.
  const work = await ownTemporaryFolder(`raft-lab-work-${hash('sha256', beside).slice(0, 16)}`);
  say(
    `Submissions run as users of their own. These cannot get into ${beside}, so their copies lie in ${work}.`,
  );
  return work;
}

/** The path at which the grader finds a program that is named without one; undefined if there is none. */
export function programOnPath(program: string): string | undefined {
  if (program.includes('/')) return undefined;
  const candidates = (process.env.PATH ?? '').split(delimiter).map((folder) => join(folder, program));
  return candidates.find(isExecutable);
}

async function closedTo(folders: readonly string[]): Promise<string[]> {
  try {
    const { stdout } = await run('/bin/sh', ['-c', printClosed, 'sh', ...folders], {
      cwd: '/',
      ...newOwnUser(),
    });
    return stdout.split('\n').filter((folder) => folder !== '');
  } catch (cause) {
    throw new LabError(
      'environment',
      `Root cannot start a program as another user here (${messageOf(cause)}), and submissions must not run as root. Grade as a user who is not root, or in containers: --cluster docker.`,
      { cause },
    );
  }
}

function isExecutable(path: string): boolean {
  try {
    accessSync(path, constants.X_OK);
    return true;
  } catch {
    return false;
  }
}
