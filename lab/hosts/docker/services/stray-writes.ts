/** Checks that a node keeps its data where power cuts hit it. Otherwise a store that never flushes would pass. */
import type { IncomingMessage } from 'node:http';
import { posix } from 'node:path';
import { buffer } from 'node:stream/consumers';
import type Docker from 'dockerode';
import { usage } from '../../../support/lab-error.ts';
import { volumeMountsOf, type VolumeMount } from '../../compose/data-volumes.ts';
import { isWithin } from '../../../support/is-within.ts';
import { engineStatus } from '../engine.ts';
import { filesInTar } from '../tar.ts';
import type { StoringService } from './service-disks.ts';

const runtimeFile = /\/(__pycache__|hsperfdata_\w*|\.cache|\.npm|go-build\d*)\/|\.(pid|lock|so)$/;
const pathsExaminedMax = 50;
/** Go's `FileMode` has the type of a file in these bits. */
const typeBits = 0x8f28_0000;

/**
 * @param container the stopped container of the node
 * @param sinceMs when the node became ready, by the engine's clock
 * @param isDeclared whether the adapter names the data folders. Any write to them is then enough.
 * @throws LabError `usage` if the node may keep its data elsewhere
 */
export async function requireDataOnDisk(
  container: Docker.Container,
  service: StoringService,
  sinceMs: number,
  isDeclared: boolean,
): Promise<void> {
  const { name, data } = service;
  const targets = data.map(({ target }) => target);
  const others = volumeMountsOf(service).filter((mount) => !mount.isReadOnly && !data.includes(mount));
  const stray =
    (await writtenToLayer(container, sinceMs)) ??
    (await writtenToVolumes(container, others, sinceMs)).find(
      (path) => !targets.some((target) => isWithin(path, target)),
    );
  if (stray === undefined) return;
  const createdMs = Date.parse((await container.inspect()).Created);
  if (isDeclared && (await writtenToVolumes(container, data, createdMs - 1_000)).length > 0) return;
  const listed = targets.join(', ');
  const fix = isDeclared
    ? 'It has written nothing there. Correct "dataFolders" in the adapter'
    : `If that file holds no data, add "dataFolders: [${listed}]" to the adapter. Otherwise list its folder too`;
  throw usage(
    `The service ${name} writes to ${stray}, but power cuts hit only ${listed}. ${fix} (docs/test/compose.md).`,
  );
}

async function writtenToLayer(container: Docker.Container, sinceMs: number): Promise<string | undefined> {
  const reported: unknown = await container.changes();
  // Without changes, dockerode returns the unparsed response.
  const changes = (Array.isArray(reported) ? reported : []) as readonly { readonly Path: string }[];
  const folders = new Set(changes.map(({ Path }) => posix.dirname(Path)));
  const paths = changes
    .map(({ Path }) => Path)
    .filter((path) => !folders.has(path) && !runtimeFile.test(path))
    .toSorted((one, other) => one.length - other.length);
  for (const path of paths.slice(0, pathsExaminedMax)) {
    try {
      const { headers } = ((await container.infoArchive({ path })) as IncomingMessage).resume();
      const json = Buffer.from(String(headers['x-docker-container-path-stat']), 'base64').toString();
      const { size, mode, mtime } = JSON.parse(json) as { size: number; mode: number; mtime: string };
      if ((mode & typeBits) === 0 && size > 0 && Date.parse(mtime) >= sinceMs) return path;
    } catch (error) {
      // The changes include deletions.
      if (engineStatus(error) !== 404) throw error;
    }
  }
  return undefined;
}

async function writtenToVolumes(
  container: Docker.Container,
  mounts: readonly VolumeMount[],
  sinceMs: number,
): Promise<string[]> {
  const paths = [];
  for (const { target } of mounts) {
    const archive = await buffer(await container.getArchive({ path: target }));
    for (const { name, modifiedMs } of await filesInTar(archive))
      if (modifiedMs >= sinceMs) paths.push(posix.join(posix.dirname(target), name));
  }
  return paths.filter((path) => !runtimeFile.test(path));
}
