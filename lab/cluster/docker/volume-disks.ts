/**
 * Gives each node's volume a disk that supports power cuts. The disk is mounted over the volume's directory.
 */
import { dirname, join } from 'node:path';
import type Docker from 'dockerode';
import { messageOf } from '../../support/lab-error.ts';
import type { NodeId } from '../../formats/history/history.ts';
import { mountDisks, LoopDisk, noDisks, type NodeDisks } from '../disks/loop-disk.ts';
import { openEngineShell } from './engine-shell.ts';
import { makeDirectoryScript } from './node-volume.ts';

/** Volumes with this label have to be unmounted before they can be removed. */
const diskLabel = 'raft-lab.disk';

/**
 * Creates a volume for each node, and mounts a loop disk over each volume.
 * @param volumes the name to give each node's volume
 */
export async function volumeDisks(
  engine: Docker,
  labels: Record<string, string>,
  volumes: ReadonlyMap<NodeId, string>,
): Promise<NodeDisks> {
  try {
    const created = await Promise.all(
      [...volumes].map(async ([node, name]) => {
        await engine.createVolume({ Name: name, Labels: { ...labels, [diskLabel]: 'true' } });
        return [node, (await engine.getVolume(name).inspect()).Mountpoint] as const;
      }),
    );
    const [[, first] = ['', '']] = created;
    const shell = await openEngineShell(engine, labels, first);
    await Promise.all(created.map(([, directory]) => shell(makeDirectoryScript, directory)));
    // Put the disk's image file next to the volume's directory, so that the container engine removes the file
    // together with the volume.
    return await mountDisks(
      new Map(
        created.map(([node, directory]) => [
          node,
          new LoopDisk(shell, directory, join(dirname(directory), 'disk')),
        ]),
      ),
    );
  } catch (error) {
    return noDisks(`the engine does not let the lab mount loop disks (${messageOf(error)})`);
  }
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
