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

test('makes missing folders, also for several callers at once', async () => {
  const path = join(directory, 'a/b/c');
  await Promise.all([makeFolder(path), makeFolder(path), makeFolder(join(directory, 'a/b/d'))]);
  expect(readdirSync(join(directory, 'a/b'))).toEqual(['c', 'd']);
  await makeFolder(path);
});

test('an output is a folder that takes files, and nothing is left of finding out', async () => {
  await openOutput(join(directory, 'out'));
  expect(readdirSync(join(directory, 'out'))).toEqual([]);
});

test('a file, and a file system that takes no folders, are the caller’s to mend', async () => {
  const file = join(directory, 'file');
  await writeFile(file, '');
  await expect(openOutput(file)).rejects.toMatchObject({
    code: 'usage',
    message: `nothing can be kept in ${file}: ${file} is a file. Name another place with --out.`,
  });
  await expect(openOutput(join(file, 'below'))).rejects.toMatchObject({ code: 'usage' });
  // Only Linux has it; elsewhere the place cannot be made either.
  await expect(openOutput('/proc/raft-lab/out')).rejects.toMatchObject({ code: 'usage' });
  expect(existsSync('/proc/raft-lab')).toBe(false);
});
