import { fork } from 'node:child_process';
import { once } from 'node:events';
import { mkdir, mkdtemp, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { expect, test } from '@jest/globals';
import { LoopDisk, localShell } from './loop-disk.ts';
import { hasLoopDevices } from '../hosts/testdata/loop-devices.ts';

/**
 * How many disk failures the test injects. It takes many, because flushed data is at risk only if a failure
 * hits during an `fsync`. `loop-disk.ts` freezes the file system to protect that data. Without the freeze,
 * about one failure in seven loses some of it.
 */
const failures = 25;

(hasLoopDevices() ? test : test.skip)(
  'a disk that fails keeps every write whose flush succeeded',
  async () => {
    const folder = await mkdtemp(join(tmpdir(), 'raft-lab-disk-'));
    const directory = join(folder, 'mounted');
    await mkdir(directory);
    const disk = new LoopDisk(localShell, directory, join(folder, 'image'));
    await disk.mount();
    try {
      for (let failure = 0; failure < failures; failure += 1) {
        const file = join(directory, `${failure}`);
        const writer = fork(
          fileURLToPath(new URL('../hosts/testdata/flushing-writer.mjs', import.meta.url)),
          [file],
        );
        await once(writer, 'message');
        const ended = once(writer, 'message');
        await sleep(20 + 3 * failure);
        await disk.fail('read-only');
        const [flushed] = (await ended) as [number];
        await disk.losePower();
        const lines = (await readFile(file, 'utf8')).split('\n').filter(Boolean);
        expect(lines.length).toBeGreaterThanOrEqual(flushed);
      }
    } finally {
      await disk.remove();
      await rm(folder, { recursive: true, force: true });
    }
  },
);
