import { mkdir, mkdtemp, readdir, rm, utimes } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { clearOldCopies, hasCachedCopy, markCopy, unmarkCopy } from './copy-cache.ts';

let folder: string;
beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), 'raft-lab-copies-test-'));
});
afterAll(() => rm(folder, { recursive: true, force: true }));

async function copyOf(name: string, origin: string): Promise<string> {
  const copy = join(folder, name);
  await mkdir(copy);
  await markCopy(copy, origin);
  return copy;
}

test('a copy is valid for its origin until its marker is removed', async () => {
  const ada = await copyOf('ada', 'first');
  expect(await hasCachedCopy(ada, 'first')).toBe(true);
  expect(await hasCachedCopy(ada, 'second')).toBe(false);
  await unmarkCopy(ada);
  expect(await hasCachedCopy(ada, 'first')).toBe(false);
  await rm(ada, { recursive: true });
});

test('a copy that was unused for a day is deleted', async () => {
  const twoDaysAgo = new Date(Date.now() - 48 * 3_600_000);
  for (const name of ['old', 'used']) {
    const copy = await copyOf(name, 'bundle');
    await utimes(`${copy}.parcel`, twoDaysAgo, twoDaysAgo);
  }
  await hasCachedCopy(join(folder, 'used'), 'bundle');
  await clearOldCopies(folder);
  expect((await readdir(folder)).sort()).toEqual(['used', 'used.parcel']);
});
