/** Creates the volumes that stand in for the user's volumes and folders. */
import { hash } from 'node:crypto';
import { basename } from 'node:path';
import type Docker from 'dockerode';
import type { FreshVolume, ServiceMount } from '../../compose/storage.ts';
import { allFinished, labelsOf } from '../engine.ts';
import { prepareRouterImage } from '../images/router-image.ts';
import { LabContainer } from '../lab-container.ts';

export function volumeNameOf(runId: string, { key }: FreshVolume): string {
  return `raft-lab-${runId}-${hash('sha256', key).slice(0, 12)}`;
}

export async function createVolumes(
  engine: Docker,
  runId: string,
  mounts: readonly ServiceMount[],
): Promise<void> {
  const labels = labelsOf(runId);
  const all = mounts.flatMap((mount) => (mount.kind === 'volume' ? [mount.volume] : []));
  const volumes = [...new Map(all.map((volume) => [volumeNameOf(runId, volume), volume]))];
  await allFinished(volumes.map(([name]) => engine.createVolume({ Name: name, Labels: labels })));
  const folders = volumes.filter(([, { isFolder }]) => isFolder);
  if (folders.length === 0) return;
  // The copies belong to root, but a service may run as any user.
  let output = '';
  const container = new LabContainer(
    engine,
    await prepareRouterImage(engine),
    { write: (chunk) => (output += chunk.toString()) },
    {},
  )
    .withLabels(labels)
    .withEntrypoint(['chmod', '-R', 'a+rwX', '/copies']);
  for (const [name, { key, copied }] of folders) {
    const target = `/copies/${name}`;
    container.withMounts([{ Type: 'volume', Source: name, Target: target }]);
    if (copied === 'all') container.withCopyDirectoriesToContainer([{ source: key, target }]);
    else
      container.withCopyFilesToContainer(
        copied.map((source) => ({ source, target: `${target}/${basename(source)}` })),
      );
  }
  await container.start();
  if ((await container.waitForEnd()).code !== 0)
    throw new Error(`the mounted folders were not copied: ${output}`);
}
