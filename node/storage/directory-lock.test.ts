import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, test } from '@jest/globals';
import { lockDirectory } from './directory-lock.ts';

let directory = '';
beforeEach(async () => {
  directory = await mkdtemp(join(tmpdir(), 'raft-lab-lock-'));
});
afterEach(() => rm(directory, { recursive: true }));

const onLinux = process.platform === 'linux' ? test : test.skip;
if (onLinux !== test) process.stderr.write('SKIPPED: locking a data directory needs Linux.\n');

describe('the lock of a data directory', () => {
  onLinux('is exclusive, whichever path refers to the directory', async () => {
    const first = await lockDirectory(directory);
    const again = lockDirectory(join(directory, '..', directory.split('/').at(-1) ?? ''));
    await expect(again).rejects.toMatchObject({ code: 'in-use' });
    await expect(lockDirectory(directory)).rejects.toThrow(directory);
    await first[Symbol.asyncDispose]();
    await (await lockDirectory(directory))[Symbol.asyncDispose]();
  });

  test('fails if the directory does not exist', async () => {
    const missing = join(directory, 'missing');
    await expect(lockDirectory(missing)).rejects.toMatchObject({
      code: 'unreadable',
      message: expect.stringContaining(missing),
    });
  });
});
