/** Disks that can lose their power, mounted over the directories of the nodes' volumes. */
import { dirname, join } from 'node:path';
import type Docker from 'dockerode';
import { messageOf } from '../../support/lab-error.ts';
import type { NodeId } from '../../formats/history/history.ts';
import { insertDisks, LoopDisk, noDisks, type NodeDisks } from '../loop-disk.ts';
import { openEngineShell } from './engine-shell.ts';
import { makeDirectoryScript } from './node-volume.ts';

/** Volumes with this label have to be unmounted before they can be removed. */
const diskLabel = 'raft-lab.disk';

/** @param volumes of the nodes, by name; they are created here. */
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
    // The image lies beside the volume's directory, and the engine removes it with the volume.
    return await insertDisks(
      new Map(
        created.map(([node, directory]) => [
          node,
          new LoopDisk(shell, directory, join(dirname(directory), 'disk')),
        ]),
      ),
    );
  } catch (error) {
    return noDisks(`the engine does not let the lab mount the disks for it (${messageOf(error)})`);
  }
}

/** Unmounts the disks over these volumes. Nodes that still run keep their disks until they end. */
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
