import { link, mkdir, mkdtemp, readFile, rm, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { seededRandom } from '@raft-lab/workloads';
import { damageFiles } from '../../disks/file-damage.ts';
import { storedFiles } from './stored-files.ts';

let folder: string;
beforeEach(async () => {
  folder = await mkdtemp(join(tmpdir(), 'raft-lab-damage-'));
  await mkdir(join(folder, 'data/wal'), { recursive: true });
});
afterEach(() => rm(folder, { recursive: true }));

test('leaves out everything that a link leads to', async () => {
  await mkdir(join(folder, 'outside'));
  for (const name of ['a', 'b']) await writeFile(join(folder, 'outside', name), 'kept');
  await symlink(join(folder, 'outside'), join(folder, 'data/directory'));
  await symlink(join(folder, 'outside/a'), join(folder, 'data/file'));
  await link(join(folder, 'outside/b'), join(folder, 'data/hard'));
  expect(await storedFiles(join(folder, 'data'))).toEqual([]);
  expect(await storedFiles(join(folder, 'data/directory'))).toEqual([]);
});

test.each([
  ['flip', /^ab\0{50}[^c]de\0{900}$/],
  ['truncate', /^ab\0{50}$/],
] as const)('%s skips preallocated zeros', async (how, expected) => {
  await writeFile(join(folder, 'data/wal/0'), Buffer.alloc(100_000));
  await writeFile(join(folder, 'data/wal/1'), `ab${'\0'.repeat(50)}cde${'\0'.repeat(900)}`);
  const data = { files: await storedFiles(join(folder, 'data')), wipe: () => Promise.resolve() };
  expect(await damageFiles(data, { how, at: 0.5 }, seededRandom(1))).toEqual({
    how,
    file: 'wal/1',
    offset: 52,
  });
  expect(await readFile(join(folder, 'data/wal/1'), 'latin1')).toMatch(expected);
});
