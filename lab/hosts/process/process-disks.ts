/** The disks of a process cluster. */
import { chmod, copyFile, mkdir } from 'node:fs/promises';
import { join } from 'node:path';
import { whyNoLinux } from '../../support/linux-facilities.ts';
import type { ClusterOptions } from '../../cluster/cluster.ts';
import { mountDisks, noDisks, type NodeDisks } from '../../disks/disk.ts';
import { LoopDisk, localShell } from '../../disks/loop-disk.ts';
import { RecordedDisk } from '../../disks/recorded-disk.ts';
import { workingRecorder } from '../../disks/working-recorder.ts';
import { runningNodes } from '../supervisor/launch.ts';
import { dataDirectoryIn, imagesOf, removeOldImages } from '../../os/run-directory.ts';
import { requireThreads } from '../../os/limits/shortage-watch.ts';
import { isRoot, type SandboxUser } from '../../os/sandbox-user.ts';
import type { Spawn } from '../../os/spawner/spawn.ts';

/** The C compiler runs several processes, and retries a refused fork for a long time. */
const compilerThreads = 8;

/** Gives each node a disk that supports power cuts. */
export async function processDisks(
  options: ClusterOptions,
  runDirectory: string,
  user: SandboxUser | undefined,
  spawn: Spawn,
): Promise<NodeDisks> {
  if (options.powerCuts !== true) return noDisks('no power cut was planned');
  const noLinux = whyNoLinux();
  if (noLinux !== undefined)
    return noDisks(
      `they need Linux, and ${noLinux}`,
      'Run the lab on Linux, or the nodes in containers (docs/reference/systems.md).',
    );
  requireThreads(compilerThreads, 'preparing the disks');
  const nodes = runningNodes(options);
  return mountDisks(options, {
    async loop() {
      if (!isRoot()) throw new Error('they need root');
      await removeOldImages();
      const images = imagesOf(runDirectory);
      await mkdir(images);
      return new Map(
        nodes.map((node) => [node, new LoopDisk(localShell, join(runDirectory, node), join(images, node))]),
      );
    },
    async recorder() {
      const built = await workingRecorder();
      // A sandbox user has no access to the lab's cache.
      const program = user === undefined ? built : join(runDirectory, '.recorder');
      if (program !== built) await copyFile(built, program).then(() => chmod(program, 0o755));
      return new Map(
        nodes.map((node) => {
          const [directory, channelFolder] = [
            dataDirectoryIn(runDirectory, node),
            join(runDirectory, '.channels', node),
          ];
          return [
            node,
            new RecordedDisk({ program, directory, channelFolder, spawn, isPooled: options.isPooled }),
          ];
        }),
      );
    },
  });
}
