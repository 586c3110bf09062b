import { mkdtempDisposable, readFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { replaceFile } from './replace-file.ts';

test('of concurrent replacements, the last one stays', async () => {
  await using folder = await mkdtempDisposable(join(tmpdir(), 'raft-lab-replace-'));
  const file = join(folder.path, 'results.json');
  await Promise.all(['first', 'second', 'third', 'last'].map((text) => replaceFile(file, text)));
  expect(await readFile(file, 'utf8')).toBe('last');
});
