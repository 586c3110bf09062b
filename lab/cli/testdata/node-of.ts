import { spawnSync } from 'node:child_process';
import { tmpdir } from 'node:os';
import { delimiter, join } from 'node:path';
import { succeed } from './user-shell.ts';

/** Returns the path of a major version of Node. If the PATH has none, it is installed with npm. */
export function nodeOf(major: number): string {
  const onPath = (process.env.PATH ?? '')
    .split(delimiter)
    .map((folder) => join(folder, 'node'))
    .find((node) => String(spawnSync(node, ['--version']).stdout).startsWith(`v${major}.`));
  const install = `npx --yes --silent --package node@${major} node --print process.execPath`;
  return onPath ?? succeed(install, { cwd: tmpdir() }).trim();
}
