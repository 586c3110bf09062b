import { expect, test } from '@jest/globals';
import { dirname, join } from 'node:path';
import { LoopDisk } from '../../disks/loop-disk.ts';
import { requireEngine, runLabel } from './engine.ts';
import { containerShell } from './engine-shell.ts';
import { removeLabelled } from './remove-labelled.ts';
import { describeWithEngine } from './testing/test-engine.ts';

(await describeWithEngine())('a lab that is not root', () => {
  test('mounts disks over volumes through a helper container', async () => {
    const runId = `shell-${process.pid}`;
    const labels = { [runLabel]: runId };
    const engine = await requireEngine();
    try {
      const name = `raft-lab-${runId}-data`;
      await engine.createVolume({ Name: name, Labels: labels });
      const { Mountpoint: directory } = await engine.getVolume(name).inspect();
      const shell = await containerShell(engine, labels);
      const disk = new LoopDisk(shell, directory, join(dirname(directory), 'disk'));
      await disk.mount();
      await shell('echo flushed >"$1/kept" && sync "$1/kept" && echo written >"$1/lost"', directory);
      await disk.losePower();
      await shell('[ "$(cat "$1/kept")" = flushed ] && [ ! -e "$1/lost" ]', directory);
      // Stalling a read-only disk must not fail.
      await disk.fail('read-only');
      await disk.stall();
      await disk.remove();
      await expect(shell('cat "$1/kept"', directory)).rejects.toThrow(/No such file/);
      await removeLabelled(runId);
      await expect(shell('true')).rejects.toThrow('ended');
    } finally {
      await removeLabelled(runId);
    }
  });
});
