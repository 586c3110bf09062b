import { realpathSync } from 'node:fs';
import { expect, test } from '@jest/globals';
import { likelyCauses } from './likely-causes.ts';

const copies = realpathSync(import.meta.dirname);
const mount = (folder: string, options: string): string => `7 1 8:1 / ${folder} ${options} - ext4 sda1 rw\n`;
const healthy = {
  '/proc/self/status': 'Name:\tnode\nUmask:\t0022\n',
  '/proc/self/limits': 'Max address space         unlimited            unlimited            bytes\n',
  '/proc/self/mountinfo': mount('/', 'rw') + mount(copies.slice(0, -1), 'rw,noexec'),
};

test.each([
  [{}, true, undefined],
  [{ '/proc/self/status': 'Umask:\t0027\n' }, true, 'umask 027'],
  [{ '/proc/self/status': 'Umask:\t0027\n' }, false, undefined],
  [{ '/proc/self/limits': 'Max address space  4294967296  4294967296  bytes\n' }, false, 'ulimit -v 4194304'],
  [{ '/proc/self/mountinfo': mount('/', 'rw') + mount(copies, 'rw,noexec') }, false, `${copies} holds`],
  [{ '/proc/self/mountinfo': mount(copies, 'rw,noexec') + mount(copies, 'rw') }, false, undefined],
])('the settings %j, as root: %s, give the cause %s', (changes, asRoot, cause) => {
  const files: Record<string, string> = { ...healthy, ...changes };
  expect(likelyCauses(copies, (path) => files[path] ?? '', asRoot)).toEqual(
    cause === undefined ? [] : [expect.stringContaining(cause)],
  );
});
