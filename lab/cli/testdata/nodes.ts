/**
 * The Node.js versions with which the installed package is tested: the project's pinned version, and version
 * 20 if it is installed.
 */
import { spawnSync } from 'node:child_process';
import { delimiter, join } from 'node:path';

const oldNode = (process.env.PATH ?? '')
  .split(delimiter)
  .map((folder) => join(folder, 'node'))
  .find((node) => String(spawnSync(node, ['--version']).stdout).startsWith('v20.'));
if (oldNode === undefined)
  process.stderr.write('SKIPPED: the package was not run on Node 20, which is not on the PATH.\n');

export const nodes = [
  { name: 'the pinned Node', node: process.execPath },
  ...(oldNode === undefined ? [] : [{ name: 'Node 20', node: oldNode }]),
];
