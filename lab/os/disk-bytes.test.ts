import { expect, test } from '@jest/globals';
import { mkdir, mkdtemp, rm, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { diskUseOf } from './disk-bytes.ts';

test('counts the allocated size of files at any depth', async () => {
  const directory = await mkdtemp(join(tmpdir(), 'raft-lab-disk-test-'));
  try {
    expect((await diskUseOf(directory)).bytes).toBe(0);
    await mkdir(join(directory, 'snapshots'));
    await writeFile(join(directory, 'log'), Buffer.alloc(100_000, 1));
    await writeFile(join(directory, 'snapshots', '1'), Buffer.alloc(50_000, 1));
    const { bytes } = await diskUseOf(directory);
    expect(bytes).toBeGreaterThanOrEqual(150_000);
    // Each file is rounded up to whole blocks of at most 64 KiB.
    expect(bytes).toBeLessThan(150_000 + 2 * 65_536);
  } finally {
    await rm(directory, { recursive: true });
  }
  expect((await diskUseOf(directory)).bytes).toBe(0);
});

test('counts a symlink without following it', async () => {
  const directory = await mkdtemp(join(tmpdir(), 'raft-lab-disk-test-'));
  try {
    await mkdir(join(directory, 'data'));
    await writeFile(join(directory, 'outside'), Buffer.alloc(100_000, 1));
    await symlink('..', join(directory, 'data', 'up'));
    expect(await diskUseOf(join(directory, 'data'))).toEqual({ bytes: 0, files: 1 });
  } finally {
    await rm(directory, { recursive: true });
  }
});
