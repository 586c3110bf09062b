/** A temporary checkout of the working tree, from which tests build and install the packages. */
import { afterAll } from '@jest/globals';
import { cpSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { labVersion } from '../../support/lab-version.ts';
import { succeed } from './user-shell.ts';

export const root = resolve(import.meta.dirname, '../../..');
export const directory = mkdtempSync(join(tmpdir(), 'raft-lab-installed-'));
afterAll(() => rmSync(directory, { recursive: true, force: true }));

/** A copy of the working tree in a new repository. */
export const checkout = join(directory, 'repository');

/** @param command runs in the new checkout, and may commit */
export function createCheckout(command: string): void {
  const files = succeed('git ls-files -z --cached --others --exclude-standard', { cwd: root });
  for (const file of new Set(files.split('\0')))
    if (file !== '') cpSync(join(root, file), join(checkout, file), { recursive: true, force: true });
  const author = { GIT_AUTHOR_NAME: 'test', GIT_AUTHOR_EMAIL: 'test@localhost' };
  const env = { ...author, GIT_COMMITTER_NAME: 'test', GIT_COMMITTER_EMAIL: 'test@localhost' };
  succeed(`git init -q . && git add -A && git commit -qm all && ${command}`, {
    cwd: checkout,
    env,
  });
}

export const tarball = (name: string): string => join(checkout, `.cache/packs/${name}-${labVersion()}.tgz`);
