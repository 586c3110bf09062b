import { chmodSync, mkdirSync, mkdtempSync, realpathSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from '@jest/globals';
import { mountArguments, type Mount } from './mounts.ts';

const top = realpathSync(mkdtempSync(join(tmpdir(), 'raft-lab-mounts-')));
for (const folder of ['opt/course/tools', 'opt/course/work/ada', 'opt/gcc', 'closed/bin'])
  mkdirSync(join(top, folder), { recursive: true });
writeFileSync(join(top, 'opt/class.zip'), '');
symlinkSync('opt', join(top, 'link'));
chmodSync(join(top, 'closed'), 0o700);
afterAll(() => rmSync(top, { recursive: true }));

function mounted(wanted: [Mount['access'], string][], isOtherUser = false): string {
  const mounts = wanted.map(([access, path]) => ({ access, path: join(top, path) }));
  return mountArguments(mounts, isOtherUser).join(' ').replaceAll(`${top}/`, '');
}

test('the innermost path decides, whatever the order', () => {
  expect(
    mounted([
      ['writable', 'opt/course/work/ada'],
      ['readable', 'opt/course/tools'],
      ['hidden', 'opt/course'],
      ['readable', 'opt'],
    ]),
  ).toBe(
    '--ro-bind opt opt --size 1 --tmpfs opt/course --ro-bind opt/course/tools opt/course/tools --bind opt/course/work/ada opt/course/work/ada',
  );
});

test('a private folder stays hidden even if it is on the PATH', () => {
  expect(
    mounted([
      ['readable', 'opt/course'],
      ['hidden', 'opt/course'],
    ]),
  ).toBe('');
});

test('a private file among the toolchains is covered, also if it is named through a symlink', () => {
  expect(
    mounted([
      ['readable', 'opt'],
      ['hidden', 'link/class.zip'],
    ]),
  ).toBe('--ro-bind opt opt --ro-bind /dev/null opt/class.zip');
});

test('a path through a symlink is mounted at its real place, and keeps its name', () => {
  expect(mounted([['readable', 'link/gcc']])).toBe('--ro-bind opt/gcc opt/gcc --symlink opt/gcc link/gcc');
});

test('paths that are missing, or closed to the user, are left out', () => {
  expect(mounted([['readable', 'missing']])).toBe('');
  expect(mounted([['readable', 'closed/bin']], true)).toBe('');
  expect(mounted([['readable', 'closed/bin']])).toBe('--ro-bind closed/bin closed/bin');
});
