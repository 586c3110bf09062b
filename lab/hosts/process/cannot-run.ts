/** The usage errors for a node's command that does not start. */
import { access, constants } from 'node:fs/promises';
import { messageOf, usage, type LabError } from '../../support/lab-error.ts';
import type { Command } from './spawn-command.ts';

/** The kernel reports only ENOENT, EACCES or ENOEXEC, and each has several causes. */
const startHint =
  'Check the command and its path, such as ./my-node. The program needs execute permission, and a build for this system. A script needs an installed interpreter, and LF line endings.';

const notFoundExitCode = 127;

/** @param problem what the shell printed when its `exec` failed */
export function cannotRun({ argv: [program], directory }: Command, problem: string): LabError {
  return usage(`cannot run ${JSON.stringify(program)} in ${directory}: ${problem}\n${startHint}`);
}

/** Whether `env`, in a script's first line, found no interpreter. The script itself has then not run. */
export function lacksInterpreter(exitCode: number | null, output: string): boolean {
  return exitCode === notFoundExitCode && /^(?:\S*\/)?env: /.test(output);
}

/** Without this check, `spawn` would report a missing working directory as a missing shell. */
export async function requireDirectory({ directory }: Command): Promise<void> {
  await access(`${directory}/`, constants.X_OK).catch((error: unknown) => {
    throw usage(
      `cannot enter the node's working directory: ${messageOf(error)}. Run the command from a directory that exists.`,
    );
  });
}
