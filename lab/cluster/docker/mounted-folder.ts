/** Bind-mounts a folder of this machine into a container, as the working directory of its command. */
import { stat } from 'node:fs/promises';
import { resolve } from 'node:path';
import type Docker from 'dockerode';
import type { MountSettings } from 'dockerode';

export interface MountedFolder {
  readonly WorkingDir: string;
  readonly User: string;
  readonly Mounts: MountSettings[];
}

/**
 * `HOME` for the folder's owner, who has no account in the image. `/tmp` is writable in all the lab's
 * containers.
 */
export const homeInside = '/tmp';

/**
 * Returns the mount settings. The command runs as the folder's owner, so that the owner can read and delete
 * the files that it creates.
 * @param target the folder's path inside the container
 */
export async function mountedFolder(
  engine: Docker,
  directory: string,
  target: string,
): Promise<MountedFolder> {
  const { SecurityOptions: options } = (await engine.info()) as { SecurityOptions?: readonly string[] };
  return {
    WorkingDir: target,
    User: userIn(await stat(directory), options ?? []),
    Mounts: [{ Type: 'bind', Source: resolve(directory), Target: target }],
  };
}

/**
 * Returns the container user for the folder's owner. A rootless engine maps that owner to root inside the
 * container.
 */
export function userIn(
  owner: { readonly uid: number; readonly gid: number },
  engineOptions: readonly string[],
): string {
  return engineOptions.some((option) => option.includes('name=rootless'))
    ? '0:0'
    : `${owner.uid}:${owner.gid}`;
}
