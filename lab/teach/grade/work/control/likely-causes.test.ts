import { realpathSync } from 'node:fs';
import { expect, test } from '@jest/globals';
import { likelyCauses } from './likely-causes.ts';

const copies = realpathSync(import.meta.dirname);
const mount = (folder: string, options: string): string => `7 1 8:1 / ${folder} ${options} - ext4 sda1 rw\n`;
const healthy = {
  '/proc/self/limits': 'Max address space         unlimited            unlimited            bytes\n',
  '/proc/self/mountinfo': mount('/', 'rw') + mount(copies.slice(0, -1), 'rw,noexec'),
};

test.each([
  [{}, undefined],
  [{ '/proc/self/limits': 'Max address space  4294967296  4294967296  bytes\n' }, 'ulimit -v 4194304'],
  [{ '/proc/self/mountinfo': mount('/', 'rw') + mount(copies, 'rw,noexec') }, `${copies} holds`],
  [{ '/proc/self/mountinfo': mount(copies, 'rw,noexec') + mount(copies, 'rw') }, undefined],
])('the settings %j give the cause %s', (changes, cause) => {
  const files: Record<string, string> = { ...healthy, ...changes };
  expect(likelyCauses(copies, (path) => files[path] ?? '')).toEqual(
    cause === undefined ? [] : [expect.stringContaining(cause)],
  );
});
