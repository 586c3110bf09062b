/** Runs before a command is loaded or its flags are checked, so that no way to end early leaves an old pass. */
import { rm } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { resultsFolders } from '../hosts/project/own-folders.ts';
import { writeError } from '../support/lab-error.ts';
import { headOf, signatures } from '../support/lab-files.ts';
import { obstacleIn, removeOldPasses } from '../support/results-folder.ts';
import { commands } from './commands.ts';
import { logLine } from './log-line.ts';

/** With one of these flags, a command tests nothing. */
const otherActions = ['help', 'h', 'version', 'list', 'shrink'];

/** Clears the results folder and the `--junit` file of earlier passes, and reports if the results go elsewhere. */
export async function removeOldPassesFor(argv: readonly string[]): Promise<void> {
  const options = { out: { type: 'string' }, junit: { type: 'string' } } as const;
  const { values, positionals } = parseArgs({ args: [...argv], options, strict: false });
  const command = commands.find(({ name }) => name === positionals[0]);
  if (command?.storesResults !== true || otherActions.some((flag) => flag in values)) return;
  const [out, junit] = [values.out, values.junit].map((value) =>
    typeof value === 'string' ? value : undefined,
  );
  const inputs = positionals.slice(1).map((word) => join(resolve(word), '/'));
  const isInput = (path: string): boolean =>
    inputs.some((input) => input.startsWith(join(resolve(path), '/')));
  const folders = await resultsFolders(out);
  try {
    if (junit !== undefined && signatures.junit.test((await headOf(junit)) ?? '')) await rm(junit);
    for (const folder of folders) await removeOldPasses(folder, isInput);
  } catch (cause) {
    logLine(`raft-lab: ${writeError('cannot remove the report of an earlier call', cause).message}`);
  }
  const [first, second] = folders;
  const obstacle = first && (await obstacleIn(first));
  if (obstacle && second !== undefined)
    logLine(`The lab did not write ${obstacle}, so the results go to ${second}.`);
}
