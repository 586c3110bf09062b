/**
 * Prepares the folder for the copies of the submissions. When grading as root, each submission runs as a dedicated user
 * (`sandbox-user.ts`), who must be able to reach it.
 */
import { execFile } from 'node:child_process';
import { hash } from 'node:crypto';
import { accessSync, constants } from 'node:fs';
import { tmpdir } from 'node:os';
import { delimiter, join, resolve } from 'node:path';
import { promisify } from 'node:util';
import { requireSandbox } from '../../../hosts/process/require-sandbox.ts';
import { isRoot, newSandboxUser } from '../../../os/sandbox-user.ts';
import { saveSandboxSettings, type SandboxSettings } from '../../../os/sandbox/sandbox.ts';
import { makeWorkFolder, ownTemporaryFolder } from '../../../os/work-folder.ts';
import { LabError, messageOf, usage } from '../../../support/lab-error.ts';
import { requireGradingSystem } from '../work/require-grading-system.ts';

const run = promisify(execFile);
const printClosed = 'for folder; do cd "$folder" 2>/dev/null || printf "%s\\n" "$folder"; done';

/**
 * Returns a folder whose copies run with these settings.
 * @throws LabError `environment` if this machine cannot provide them
 */
export async function sandboxedWorkFolder(
  out: string,
  settings: SandboxSettings,
  logLine: (line: string) => void,
): Promise<string> {
  requireGradingSystem();
  const copies = isRoot() ? await accessibleWorkFolder(out, logLine) : resolve(out, 'work');
  await workFolderWith(copies, settings);
  if (settings.isConfined) await requireSandbox(copies);
  return copies;
}

/** Creates a folder for copies, without checking that this machine can confine processes. Containers do not need that. */
export async function workFolderWith(copies: string, settings: SandboxSettings): Promise<string> {
  await makeWorkFolder(copies);
  await saveSandboxSettings(copies, settings);
  return copies;
}

/**
 * Returns root's folder for the copies. It is in the temporary folder, because `out` is closed to other users.
 * @param logLine receives a warning if submissions cannot access programs in PATH
 * @throws LabError `usage` if submissions cannot access the temporary folder
 */
export async function accessibleWorkFolder(out: string, logLine: (line: string) => void): Promise<string> {
  const path = (process.env.PATH ?? '').split(delimiter).filter(isExecutable);
  const closed = await inaccessibleAmong([...new Set([tmpdir(), ...path])]);
  if (closed.includes(tmpdir()))
    throw usage(
      `When grading as root, submissions run as dedicated users. These users cannot access ${tmpdir()}, because the permissions of that folder or of a parent folder exclude them. Set TMPDIR to another folder, or grant access with chmod o+x.`,
    );
  if (closed.length > 0)
    logLine(
      `Submissions run as dedicated users and cannot access the programs in ${closed.join(', ')}. Install the tools that they need for all users.`,
    );
  // The folder's name is deterministic, so that the lab can find the builds again when it resumes grading or
  // replays a stored run.
  return ownTemporaryFolder(`raft-lab-work-${hash('sha256', resolve(out, 'work')).slice(0, 16)}`);
}

/** Looks up a bare program name in the grader's PATH. Returns undefined if it is not found. */
export function programOnPath(program: string): string | undefined {
  if (program.includes('/')) return undefined;
  const candidates = (process.env.PATH ?? '').split(delimiter).map((folder) => join(folder, program));
  return candidates.find(isExecutable);
}

async function inaccessibleAmong(folders: readonly string[]): Promise<string[]> {
  try {
    const { stdout } = await run('/bin/sh', ['-c', printClosed, 'sh', ...folders], {
      cwd: '/',
      ...newSandboxUser(),
    });
    return stdout.split('\n').filter((folder) => folder !== '');
  } catch (cause) {
    throw new LabError(
      'environment',
      `Root cannot start a program as another user here (${messageOf(cause)}), and submissions must not run as root. Grade as a non-root user, or in containers with --cluster docker.`,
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
