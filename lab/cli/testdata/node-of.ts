import { spawnSync } from 'node:child_process';
import { tmpdir } from 'node:os';
import { delimiter, join } from 'node:path';
import { succeed } from './user-shell.ts';

/** Finds a major version on the PATH, or else installs it with npm. */
export function nodeOf(major: number): { name: string; node: string } {
  const onPath = (process.env.PATH ?? '')
    .split(delimiter)
    .map((folder) => join(folder, 'node'))
    .find((node) => String(spawnSync(node, ['--version']).stdout).startsWith(`v${major}.`));
  const install = `npx --yes --silent --package node@${major} node --print process.execPath`;
  return { name: `Node ${major}`, node: onPath ?? succeed(install, { cwd: tmpdir() }).trim() };
}
