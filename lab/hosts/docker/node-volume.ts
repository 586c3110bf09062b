/** A node's disk: a volume with a data directory that any user in the container can write to. */
import { buffer } from 'node:stream/consumers';
import type Docker from 'dockerode';
import type { MountSettings } from 'dockerode';
import type { DataEntry } from '../../adapters/data-files.ts';
import type { StoredFile } from '../../disks/file-damage.ts';
import { filesInTar, tarArchive } from './tar.ts';

const mountPoint = '/data';

/**
 * The node's data directory, `RAFT_DATA`. It is a subdirectory of the volume, because the volume's top
 * directory belongs to root, and a node that runs as another user could not write there.
 */
export const dataDirectory = `${mountPoint}/node`;

/**
 * Returns the entry of `HostConfig.Binds` for `volume`. `nocopy` keeps the image's files out of the volume.
 */
export function bindOf(volume: string): string {
  return `${volume}:${mountPoint}:rw,nocopy`;
}

/**
 * Returns a mount of the volume's directory that follows the host: a disk that is later mounted over that
 * directory, as after a power cut, also appears in the running container. A mount of the volume itself would
 * keep showing the old disk, and so would this one if a disk were mounted when the container starts.
 */
export async function followingMountOf(volume: Docker.Volume): Promise<MountSettings> {
  const { Mountpoint: directory } = await volume.inspect();
  return { Type: 'bind', Source: directory, Target: mountPoint, BindOptions: { Propagation: 'rslave' } };
}

/** Creates `dataDirectory` and its entries in an existing container. Files that are already in it stay. */
export async function makeDataDirectory(
  container: Docker.Container,
  entries: readonly DataEntry[],
): Promise<void> {
  const members = [
    { name: 'node' },
    ...entries.map(({ path, content }) => ({ name: `node/${path}`, content })),
  ];
  await container.putArchive(await tarArchive(members), { path: mountPoint });
}

/** Reads the files in `dataDirectory` through the engine, which needs neither root nor a program in the image. */
export async function volumeFiles(container: Docker.Container): Promise<StoredFile[]> {
  const archive = await buffer(await container.getArchive({ path: dataDirectory }));
  return (await filesInTar(archive)).map((file) => ({
    path: file.name.slice(file.name.indexOf('/') + 1),
    modifiedMs: file.modifiedMs,
    content: file.content,
    async replace(changed) {
      await container.putArchive(await tarArchive([{ ...file, content: Buffer.from(changed) }]), {
        path: mountPoint,
      });
    },
  }));
}

/**
 * A shell script that creates `dataDirectory` from outside the container. `$1` is the volume's path on the
 * host.
 */
export const makeDirectoryScript = 'mkdir -p -m 0777 "$1/node"';

export interface Volume {
  readonly name: string;
  /** The volume's directory on the engine's machine. */
  readonly directory: string;
}

/** Returns the volumes that a container's image declares. A node can write to them too. */
export async function imageVolumesOf(container: Docker.Container): Promise<Volume[]> {
  const { Mounts: mounts } = await container.inspect();
  return mounts.flatMap(({ Type, Name: name, Source: directory, Destination }) =>
    Type === 'volume' && name !== undefined && Destination !== mountPoint ? [{ name, directory }] : [],
  );
}
