import { existsSync, readdirSync } from 'node:fs';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { makeFolder, openOutput } from './make-folder.ts';

let directory: string;
beforeEach(async () => {
  directory = await mkdtemp(join(tmpdir(), 'raft-lab-folder-'));
});
afterEach(() => rm(directory, { recursive: true }));

test('creates missing folders, also for concurrent callers', async () => {
  const path = join(directory, 'a/b/c');
  await Promise.all([makeFolder(path), makeFolder(path), makeFolder(join(directory, 'a/b/d'))]);
  expect(readdirSync(join(directory, 'a/b'))).toEqual(['c', 'd']);
  await makeFolder(path);
});

test('openOutput creates the folder, and leaves nothing in it', async () => {
  await openOutput(join(directory, 'out'));
  expect(readdirSync(join(directory, 'out'))).toEqual([]);
});

test('a file or a read-only file system as the output folder is a usage error', async () => {
  const file = join(directory, 'file');
  await writeFile(file, '');
  await expect(openOutput(file)).rejects.toMatchObject({
    code: 'usage',
    message: expect.stringMatching(new RegExp(`${file}.*--out`)),
  });
  await expect(openOutput(join(file, 'below'))).rejects.toMatchObject({ code: 'usage' });
  // Only Linux has /proc, but the folder cannot be created on other systems either.
  await expect(openOutput('/proc/raft-lab/out')).rejects.toMatchObject({ code: 'usage' });
  expect(existsSync('/proc/raft-lab')).toBe(false);
});
