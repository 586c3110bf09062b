import { mkdir, mkdtempDisposable, readdir, readFile, stat, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { writeError } from './lab-error.ts';
import { replaceFile } from './replace-file.ts';

test('of concurrent replacements, the last one stays', async () => {
  await using folder = await mkdtempDisposable(join(tmpdir(), 'raft-lab-replace-'));
  const file = join(folder.path, 'results.json');
  await Promise.all(['first', 'second', 'third', 'last'].map((text) => replaceFile(file, text)));
  expect(await readFile(file, 'utf8')).toBe('last');
});

test.each(['ENOSPC', 'EDQUOT', 'EACCES', 'EISDIR', 'EROFS', 'EIO'])(
  'only a full disk is told to free space: %s',
  (code) => {
    const { message } = writeError('cannot write', Object.assign(new Error(code), { code }));
    expect(message.includes('space')).toBe(['ENOSPC', 'EDQUOT'].includes(code));
  },
);

test('a failed replacement names what is in the way, and leaves nothing behind', async () => {
  await using folder = await mkdtempDisposable(join(tmpdir(), 'raft-lab-replace-'));
  const file = join(folder.path, 'results.json');
  await mkdir(file);
  await expect(replaceFile(file, '{}')).rejects.toThrow(`remove ${file}`);
  expect(await readdir(folder.path)).toEqual(['results.json']);
});

test('a replacement touches no other file', async () => {
  await using folder = await mkdtempDisposable(join(tmpdir(), 'raft-lab-replace-'));
  const file = join(folder.path, 'expected.yaml');
  await writeFile(`${file}.new`, 'a draft');
  await replaceFile(file, '[]');
  expect(await readFile(`${file}.new`, 'utf8')).toBe('a draft');
});

test("a link is replaced instead of its target, and a private file does not take the old file's mode", async () => {
  await using folder = await mkdtempDisposable(join(tmpdir(), 'raft-lab-replace-'));
  const [file, target] = [join(folder.path, 'key'), join(folder.path, 'notes')];
  await writeFile(target, 'mine', { mode: 0o644 });
  await symlink(target, file);
  await replaceFile(file, 'secret', '', 0o600);
  expect(await readFile(target, 'utf8')).toBe('mine');
  expect((await stat(file)).mode & 0o777).toBe(0o600);
});
