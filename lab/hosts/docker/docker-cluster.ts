/** The cluster whose nodes all run from one image, in containers that the lab configures. */
import type { NodeId } from '../../formats/history/history.ts';
import { usage } from '../../support/lab-error.ts';
import type { CreateCluster } from '../../cluster/cluster.ts';
import { noDisks } from '../../disks/disk.ts';
import { mountedAt } from '../../cluster/node-spec.ts';
import { runningNodes } from '../supervisor/launch.ts';
import { createContainerCluster } from './container-cluster.ts';
import { ContainerHost } from './container-host.ts';
import { initMount } from './container-init.ts';
import { allFinished, labelsOf, requireEngine } from './engine.ts';
import { requireImage } from './images/pull-image.ts';
import { homeInside, mountedFolder, usesSeLinux } from './mounted-folder.ts';
import { volumeDisks } from './volume-disks.ts';
import { VolumeSizes } from './volume-sizes.ts';

/**
 * Creates the networks, starts Toxiproxy and sets up the links. On failure, removes everything that it
 * created and rejects with a `LabError`: `engine`, `environment`, `image`, `links`, or `usage` if the source is
 * not an image.
 */
export const createDockerCluster: CreateCluster = async (options) => {
  const { runId, source } = options;
  const engine = await requireEngine();
  if (source.kind !== 'image')
    throw usage(
      'The docker cluster needs an image, but was given a command. Specify an image with --image, or use --cluster process.',
    );
  const [init] = await Promise.all([initMount(), requireImage(engine, source.image)]);
  const folder =
    source.directory === undefined ? undefined : await mountedFolder(engine, source.directory, mountedAt);
  return createContainerCluster(engine, options, async ({ topology, info }) => {
    const labels = labelsOf(runId);
    const volumeOf = (node: NodeId) => `raft-lab-${runId}-${node}-data`;
    const volumes = new Map(runningNodes(options).map((node) => [node, volumeOf(node)]));
    const disks =
      options.powerCuts === true
        ? await volumeDisks(engine, labels, volumes, options)
        : noDisks('no power cut was planned');
    const volumeSizes = new VolumeSizes(engine);
    // The init and a loop disk are mounted from paths of this machine. SELinux denies that, and an engine elsewhere
    // could resolve the disk's path to another directory.
    const canMount = topology.networks.isRouted || disks.disks.size === 0;
    const usableInit = canMount && !usesSeLinux(info.SecurityOptions ?? []) ? init : undefined;
    const hosts: ContainerHost[] = [];
    return {
      create: createDockerCluster,
      disks,
      mountedAt: folder?.WorkingDir,
      inherited: folder === undefined ? {} : { HOME: homeInside },
      hostOf(hosted) {
        const host = new ContainerHost({
          ...hosted,
          engine,
          cpus: info,
          labels,
          topology,
          folder,
          volumeSizes,
          init: usableInit,
          image: source.image,
          command: source.command ?? [],
          name: `raft-lab-${runId}-${hosted.id}`,
          volume: volumeOf(hosted.id),
        });
        hosts.push(host);
        return host;
      },
      prepare: () => allFinished(hosts.map((host) => host.prepare())),
    };
  });
};
