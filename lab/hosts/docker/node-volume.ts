/** A node's disk: a volume with a data directory that any user in the container can write to. */
import type Docker from 'dockerode';
import type { MountSettings } from 'dockerode';
import type { DataEntry } from '../../adapters/data-files.ts';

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
    tarMember('node'),
    ...entries.map(({ path, content }) => tarMember(`node/${path}`, content)),
  ];
  // Two empty blocks end every tar archive.
  await container.putArchive(Buffer.concat([...members, Buffer.alloc(2 * blockBytes)]), { path: mountPoint });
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

const blockBytes = 512;

/** Returns the tar blocks for a file or, without `content`, a directory. Every user may write to it. */
function tarMember(name: string, content?: Buffer): Buffer {
  const size = content?.length ?? 0;
  const blocks = Buffer.alloc((1 + Math.ceil(size / blockBytes)) * blockBytes);
  const put = (offset: number, text: string): number => blocks.write(text, offset);
  content?.copy(blocks, blockBytes);
  put(0, name);
  put(100, content === undefined ? '0000777\0' : '0000666\0');
  put(108, '0000000\0');
  put(116, '0000000\0');
  put(124, `${size.toString(8).padStart(11, '0')}\0`);
  put(136, '00000000000\0');
  put(148, ' '.repeat(8));
  put(156, content === undefined ? '5' : '0');
  put(257, 'ustar\x0000');
  const sum = blocks.subarray(0, blockBytes).reduce((total, byte) => total + byte, 0);
  put(148, `${sum.toString(8).padStart(6, '0')}\0 `);
  return blocks;
}
