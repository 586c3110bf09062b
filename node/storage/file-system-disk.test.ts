import { constants } from 'node:fs';
import { mkdtemp, readdir, readFile, readlink, realpath, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { describeDisk } from './testing/disk.conformance.ts';
import type { Disk } from './disk.ts';
import { fileSystemDisk } from './file-system-disk.ts';

async function use(work: (disk: Disk, directory: string) => Promise<void>): Promise<void> {
  const directory = await mkdtemp(join(tmpdir(), 'raft-lab-disk-'));
  try {
    await work(fileSystemDisk, directory);
  } finally {
    await rm(directory, { recursive: true });
  }
}

describeDisk('the real file system', use);

const onLinux = process.platform === 'linux' ? test : test.skip;
if (onLinux !== test) process.stderr.write('SKIPPED: flushing with O_DSYNC needs Linux.\n');

onLinux('opens files with O_DSYNC', () =>
  use(async (disk, directory) => {
    const path = join(await realpath(directory), 'file');
    const flags: number[] = [];
    for (const state of ['new', 'existing'] as const) {
      const file = await disk.open(path, state);
      for (const descriptor of await readdir('/proc/self/fd')) {
        const target = await readlink(`/proc/self/fd/${descriptor}`).catch(() => '');
        if (target !== path) continue;
        const about = await readFile(`/proc/self/fdinfo/${descriptor}`, 'utf8');
        flags.push(Number.parseInt(/^flags:\s*(\d+)$/m.exec(about)?.[1] ?? '', 8));
      }
      await file.close();
    }
    expect(flags.map((each) => each & constants.O_DSYNC)).toEqual([constants.O_DSYNC, constants.O_DSYNC]);
  }),
);
