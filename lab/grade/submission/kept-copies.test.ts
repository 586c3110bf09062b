import { mkdir, mkdtemp, readdir, rm, utimes } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { clearOldCopies, keepsCopy, markCopy, unmarkCopy } from './kept-copies.ts';

let folder: string;
beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), 'raft-lab-copies-test-'));
});
afterAll(() => rm(folder, { recursive: true, force: true }));

async function copyOf(name: string, parcel: string): Promise<string> {
  const copy = join(folder, name);
  await mkdir(copy);
  await markCopy(copy, parcel);
  return copy;
}

test('a copy is valid for its origin until its marker is removed', async () => {
  const ada = await copyOf('ada', 'first');
  expect(await keepsCopy(ada, 'first')).toBe(true);
  expect(await keepsCopy(ada, 'second')).toBe(false);
  await unmarkCopy(ada);
  expect(await keepsCopy(ada, 'first')).toBe(false);
  await rm(ada, { recursive: true });
});

test('a copy that was unused for a day is deleted', async () => {
  const twoDaysAgo = new Date(Date.now() - 48 * 3_600_000);
  for (const name of ['old', 'used']) {
    const copy = await copyOf(name, 'parcel');
    await utimes(`${copy}.parcel`, twoDaysAgo, twoDaysAgo);
  }
  await keepsCopy(join(folder, 'used'), 'parcel');
  await clearOldCopies(folder);
  expect((await readdir(folder)).sort()).toEqual(['used', 'used.parcel']);
});
