import { describe, expect, test } from '@jest/globals';
import type { Disk } from '@raft-lab/node/storage/disk.ts';
import { describeDisk } from '@raft-lab/node/storage/testing/disk.conformance.ts';
import { DiskFixture } from './testdata/disk-fixture.ts';

describeDisk('a simulated disk', (work) => work(new DiskFixture(1).start(), ''));

/**
 * Crashes the disk during `work`, once for each of many seeds, and returns the distinct outcomes. An outcome
 * lists the files with their contents. Repeated bytes are collapsed into one, and a zero byte is shown as
 * `0`: 1,024 bytes of `o` followed by zeros become `o0`.
 */
async function outcomesOfCrash(work: (disk: Disk) => Promise<unknown>): Promise<string[]> {
  const seen = new Set<string>();
  for (let seed = 1; seed <= 200; seed += 1) {
    const disk = new DiskFixture(seed);
    const file = await disk.start().open('/file', 'new');
    await file.write(Buffer.alloc(1_024, 'o'), 0);
    await disk.start().flushDirectory('');
    void work(disk.start());
    await disk.time.sleep(0.5);
    disk.crash();
    const after = disk.start();
    const descriptions = (await after.list('')).map(async (name) => {
      const text = Buffer.from(await after.read(`/${name}`)).toString('latin1');
      return `${name}: ${text.replaceAll(/(.)\1+/gs, '$1').replaceAll('\0', '0')}`;
    });
    seen.add((await Promise.all(descriptions)).join(', '));
  }
  return [...seen].sort();
}

describe('after a crash', () => {
  test('an unflushed write survives completely, in some sectors, or not at all', async () => {
    const left = await outcomesOfCrash(async (disk) => {
      const file = await disk.open('/file', 'existing');
      await file.write(Buffer.alloc(1_024, 'n'), 1_024);
    });
    expect(left).toEqual(['file: o', 'file: o0', 'file: o0n', 'file: on', 'file: on0']);
  });

  test('an unflushed truncation may be undone', async () => {
    const left = await outcomesOfCrash(async (disk) => (await disk.open('/file', 'existing')).truncate(0));
    expect(left).toEqual(['file: ', 'file: o']);
  });

  test('an unflushed rename or file creation may be undone', async () => {
    const left = await outcomesOfCrash(async (disk) => {
      await disk.rename('/file', '/renamed');
      await disk.open('/new', 'new');
    });
    expect(left).toEqual(['file: o', 'renamed: o', 'renamed: o, new: ']);
  });
});

test('a stalled disk blocks writes until it resumes', async () => {
  const disk = new DiskFixture(1);
  const file = await disk.start().open('/file', 'new');
  disk.disk.stall();
  let isDone = false;
  void file.write(Buffer.from('late'), 0).then(() => (isDone = true));
  await disk.time.sleep(1_000);
  expect(isDone).toBe(false);
  disk.disk.resume();
  await disk.time.sleep(1);
  expect(isDone).toBe(true);
});

test.each([
  ['full', 'ENOSPC'],
  ['read-only', 'EROFS'],
] as const)('a %s disk rejects writes but still serves reads', async (how, code) => {
  const disk = new DiskFixture(1);
  const inUse = disk.start();
  const file = await inUse.open('/file', 'new');
  await file.write(Buffer.from('before'), 0);
  disk.disk.fail(how);
  await expect(file.write(Buffer.from('after!'), 0)).rejects.toThrow(code);
  await expect(inUse.rename('/file', '/other')).rejects.toThrow(code);
  expect(Buffer.from(await inUse.read('/file')).toString()).toBe('before');
});
