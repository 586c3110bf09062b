import { readFile } from 'node:fs/promises';
import { createRequire } from 'node:module';
import { dirname, join } from 'node:path';
import { expect, test } from '@jest/globals';
import { openEngine } from '../engine.ts';
import { reaperImage } from '../labels.ts';
import { importRoot } from './base-image.ts';

test('uses the reaper image that Testcontainers pins', async () => {
  const testcontainers = dirname(createRequire(import.meta.url).resolve('testcontainers'));
  const reaper = await readFile(join(testcontainers, 'reaper', 'reaper.js'), 'utf8');
  expect(reaper).toContain(`"${reaperImage}"`);
});

test('includes the error output of the script if an image cannot be imported', async () => {
  const failing = importRoot(openEngine(), 'raft-lab/none:1', '/bin/sh', '-c', 'echo no disk >&2; exit 3');
  await expect(failing).rejects.toMatchObject({ code: 'image' });
  await expect(failing).rejects.toThrow(/no disk/);
});
