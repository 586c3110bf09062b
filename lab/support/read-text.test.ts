import { mkdtempDisposable, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { expect, test } from '@jest/globals';
import { readText } from './read-text.ts';

test.each([
  ['a legacy code page', Buffer.from('title: Élections\n', 'latin1')],
  ['UTF-16 without a byte-order mark', Buffer.from('nodes: 3\n', 'utf16le')],
  ['gzip', gzipSync('nodes: 3\n')],
])('a file in %s is rejected as such, and not by the parser of its format', async (_, bytes) => {
  await using folder = await mkdtempDisposable(join(tmpdir(), 'raft-lab-text-'));
  const file = join(folder.path, 'plan.yaml');
  await writeFile(file, bytes);
  await expect(readText(file, 'the plan', 1)).rejects.toMatchObject({
    code: 'usage',
    message: expect.stringMatching(/plan\.yaml.*UTF-8/),
  });
});
