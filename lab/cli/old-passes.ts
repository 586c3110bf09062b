/** Runs before a command is loaded or its flags are checked, so that no way to end early leaves an old pass. */
import { rm } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { writeError } from '../support/lab-error.ts';
import { headOf, signatures } from '../support/lab-files.ts';
import { obstacleIn, removeOldPasses, removePass } from '../support/results-folder.ts';
import { commands } from './commands.ts';
import { logLine } from './log-line.ts';

/** With one of these flags, a command tests nothing. */
const otherActions = ['help', 'h', 'version', 'list', 'shrink'];

/**
 * Removes earlier passes from the results folder and the `--junit` file, and reports if the results go elsewhere.
 * @returns the folders in which the command may write its verdict
 */
export async function removeOldPassesFor(argv: readonly string[]): Promise<readonly string[]> {
  const options = { out: { type: 'string' }, junit: { type: 'string' } } as const;
  const { values, positionals } = parseArgs({ args: [...argv], options, strict: false });
  const command = commands.find(({ name }) => name === positionals[0]);
  if (command?.storesResults !== true || otherActions.some((flag) => flag in values)) return [];
  const [out, junit] = [values.out, values.junit].map((value) =>
    typeof value === 'string' ? value : undefined,
  );
  const inputs = positionals.slice(1).map((word) => join(resolve(word), '/'));
  const isInput = (path: string): boolean =>
    inputs.some((input) => input.startsWith(join(resolve(path), '/')));
  // The help does not need these modules.
  const { resultsFolders } = await import('../hosts/project/own-folders.ts');
  // The command itself reports a folder that it cannot use.
  const folders = await resultsFolders(out).catch(() => []);
  try {
    if (junit !== undefined && signatures.junit.test((await headOf(junit)) ?? '')) await rm(junit);
    for (const folder of folders) await removeOldPasses(folder, isInput);
  } catch (cause) {
    warn(cause);
  }
  const [first, second] = folders;
  const obstacle = first && (await obstacleIn(first));
  if (obstacle && second !== undefined)
    logLine(`The lab did not write ${obstacle}, so the results go to ${second}.`);
  return folders;
}

/** For a call that has not passed. One of its files may have, such as the last of several reproducers. */
export async function removePartialPass(folders: readonly string[]): Promise<void> {
  for (const folder of folders) await removePass(folder).catch(warn);
}

function warn(cause: unknown): void {
  logLine(`raft-lab: ${writeError('cannot remove an outdated report', cause).message}`);
}
