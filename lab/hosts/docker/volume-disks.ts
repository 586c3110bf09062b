/** Gives each node's volume a disk that supports power cuts. */
import { existsSync } from 'node:fs';
import { dirname, join } from 'node:path';
import type Docker from 'dockerode';
import type { NodeId } from '../../formats/history/history.ts';
import { isStatic } from '../../os/c-program.ts';
import type { ClusterOptions } from '../../cluster/cluster.ts';
import { mountDisks, type NodeDisks } from '../../disks/disk.ts';
import { LoopDisk, localShell, type RootShell } from '../../disks/loop-disk.ts';
import { RecordedDisk } from '../../disks/recorded-disk.ts';
import { workingRecorder } from '../../disks/working-recorder.ts';
import { isRoot } from '../../os/sandbox-user.ts';
import { openEngineShell } from './engine-shell.ts';
import { makeDirectoryScript } from './node-volume.ts';

/** Volumes with this label have to be unmounted before they can be removed. */
const diskLabel = 'raft-lab.disk';

/** The directory of each node's volume, on the engine's machine. */
type DiskVolumes = readonly (readonly [node: NodeId, directory: string])[];

/**
 * Creates a volume for each node, and gives it a disk. The disk's own files are next to the volume's
 * directory, so that the container engine removes them together with the volume.
 * @param volumes the name to give each node's volume
 */
export async function volumeDisks(
  engine: Docker,
  labels: Record<string, string>,
  volumes: ReadonlyMap<NodeId, string>,
  options: ClusterOptions,
): Promise<NodeDisks> {
  const createVolumes = (): Promise<DiskVolumes> => createDiskVolumes(engine, labels, volumes);
  return mountDisks(options, {
    async loop() {
      const created = await createVolumes();
      return loopDisksOver(engine, labels, created, (shell) =>
        Promise.all(created.map(([, volume]) => shell(makeDirectoryScript, volume))),
      );
    },
    async recorder() {
      const created = isRoot() ? await createVolumes() : [];
      if (created.length === 0 || !created.every(([, volume]) => existsSync(volume)))
        throw new Error('in containers it needs root on the machine of the container engine');
      const program = await workingRecorder();
      if (!(await isStatic(program)))
        throw new Error('in containers it needs a static C library, such as glibc-static');
      await Promise.all(created.map(([, volume]) => localShell(makeDirectoryScript, volume)));
      return new Map(
        created.map(([node, volume]) => {
          const [directory, channelFolder] = [join(volume, 'node'), join(dirname(volume), 'channel')];
          return [node, new RecordedDisk({ program, directory, channelFolder })];
        }),
      );
    },
  });
}

/** Creating a volume that already exists does nothing. */
export function createDiskVolumes(
  engine: Docker,
  labels: Record<string, string>,
  names: ReadonlyMap<NodeId, string>,
): Promise<DiskVolumes> {
  return Promise.all(
    [...names].map(async ([node, name]) => {
      await engine.createVolume({ Name: name, Labels: { ...labels, [diskLabel]: 'true' } });
      return [node, (await engine.getVolume(name).inspect()).Mountpoint] as const;
    }),
  );
}

/** @param prepare creates the directories that every new disk has */
export async function loopDisksOver(
  engine: Docker,
  labels: Record<string, string>,
  volumes: DiskVolumes,
  prepare: (shell: RootShell) => Promise<unknown>,
): Promise<Map<NodeId, LoopDisk>> {
  const [[, first] = ['', '']] = volumes;
  const shell = await openEngineShell(engine, labels, first);
  await prepare(shell);
  return new Map(
    volumes.map(([node, volume]) => [node, new LoopDisk(shell, volume, join(dirname(volume), 'disk'))]),
  );
}

/**
 * Unmounts the loop disks that are mounted over these volumes. The unmount is lazy, so a running node keeps
 * its disk until it exits.
 */
export async function unmountDisks(
  engine: Docker,
  volumes: readonly Docker.VolumeInspectInfo[],
): Promise<void> {
  const mounted = volumes.filter(({ Labels }) => diskLabel in Labels);
  const [first] = mounted;
  if (first === undefined) return;
  const shell = await openEngineShell(engine, first.Labels, first.Mountpoint);
  await shell(
    'for directory; do while mountpoint -q "$directory"; do umount -l "$directory"; done; done',
    ...mounted.map(({ Mountpoint }) => Mountpoint),
  );
}
