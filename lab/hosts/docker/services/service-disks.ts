/** Gives each node of a Compose file one loop disk, with a directory for each of its data volumes. */
import type Docker from 'dockerode';
import type { ClusterOptions } from '../../../cluster/cluster.ts';
import { mountDisks, noDisks, type NodeDisks } from '../../../disks/disk.ts';
import type { NodeId } from '../../../formats/history/history.ts';
import { volumeMountsOf, type MountedService, type VolumeMount } from '../../compose/data-volumes.ts';
import { labelsOf } from '../engine.ts';
import { prepareRouterImage } from '../images/router-image.ts';
import { createDiskVolumes, loopDisksOver } from '../volume-disks.ts';
import { requireBoundVolumes } from './bound-volumes.ts';
import { idOf } from './service-volumes.ts';

export interface StoringService extends MountedService {
  /** The volumes that a power cut hits, and that a wipe replaces. */
  readonly data: readonly VolumeMount[];
}

const remedy = 'Use an engine that runs as root and has loop devices. Leave RAFT_LAB_DISKS unset.';

/** Also returns the directory of each volume that is on a disk, by its key. */
export async function serviceDisks(
  engine: Docker,
  options: ClusterOptions,
  nodes: ReadonlyMap<NodeId, StoringService>,
): Promise<NodeDisks & { readonly directories: ReadonlyMap<string, string> }> {
  const directories = new Map<string, string>();
  if (options.powerCuts !== true) return { ...noDisks('no power cut was planned'), directories };
  const bare = [...nodes.values()].find(({ data }) => data.length === 0);
  if (bare !== undefined) {
    const example = volumeMountsOf(bare).find(({ isReadOnly }) => !isReadOnly)?.target ?? '/data';
    const fix = `Name the folder of its data in the adapter, such as: dataFolders: [${example}]`;
    return { ...noDisks(`the service ${bare.name} has no data volume of its own`, fix), directories };
  }
  const labels = labelsOf(options.runId);
  const { disks, diskFaultsSkipped: skip } = await mountDisks(options, {
    async loop() {
      const names = new Map([...nodes.keys()].map((id) => [id, `raft-lab-${options.runId}-${id}-disk`]));
      const created = await createDiskVolumes(engine, labels, names);
      for (const [id, root] of created)
        for (const { volume } of nodes.get(id)?.data ?? [])
          directories.set(volume.key, `${root}/${idOf(volume)}`);
      return loopDisksOver(engine, labels, created, async (shell) => {
        const [image, directory] = [await prepareRouterImage(engine), `${created[0]?.[1]}/trial`];
        await requireBoundVolumes(engine, shell, { runId: options.runId, image, directory });
        await shell('mkdir -m 0755 "$@"', ...directories.values());
      });
    },
    recorder: () => Promise.reject(new Error('it does not support Compose services')),
  });
  if (skip !== undefined) directories.clear();
  return { disks, directories, diskFaultsSkipped: skip && { ...skip, remedy } };
}
