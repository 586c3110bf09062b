import { afterEach, expect, test } from '@jest/globals';
import { existsSync } from 'node:fs';
import { mkdir, rm, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { imagesOf, removeOldImages, runDirectoryOf } from './run-directory.ts';

const directory = runDirectoryOf(`directory-test-${process.pid}`);

afterEach(() => rm(directory, { recursive: true, force: true }));

test('removes the disk images of an earlier boot, and nothing else of that run', async () => {
  const now = imagesOf(directory);
  const earlier = join(dirname(now), 'disks-of-another-boot');
  const data = join(directory, 'n1');
  for (const path of [now, earlier, data]) {
    await mkdir(path, { recursive: true });
    await writeFile(join(path, 'file'), 'content');
  }
  await removeOldImages();
  expect([now, earlier, data].map((path) => existsSync(join(path, 'file')))).toEqual([true, false, true]);
});
