/**
 * The Node.js versions with which the installed packages are tested, newest first: the pinned one, 22 in the nightly
 * run, and 20.
 */
import { spawnSync } from 'node:child_process';
import { tmpdir } from 'node:os';
import { delimiter, join } from 'node:path';
import { isNightly } from '../../support/testing/nightly.ts';
import { succeed } from './user-shell.ts';

/** Finds a major version on the PATH, or else installs it with npm. */
function nodeOf(major: number): { name: string; node: string } {
  const onPath = (process.env.PATH ?? '')
    .split(delimiter)
    .map((folder) => join(folder, 'node'))
    .find((node) => String(spawnSync(node, ['--version']).stdout).startsWith(`v${major}.`));
  const install = `npx --yes --silent --package node@${major} node --print process.execPath`;
  return { name: `Node ${major}`, node: onPath ?? succeed(install, { cwd: tmpdir() }).trim() };
}

export const nodes = [
  { name: 'the pinned Node', node: process.execPath },
  ...(isNightly ? [22, 20] : [20]).map(nodeOf),
];
