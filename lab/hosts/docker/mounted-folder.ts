/** Bind-mounts a folder of this machine into a container, as the working directory of its command. */
import { stat } from 'node:fs/promises';
import { resolve } from 'node:path';
import type Docker from 'dockerode';
import type { MountSettings } from 'dockerode';
import { isRootless, securityOptionsOf } from './security-options.ts';

export interface MountedFolder {
  readonly WorkingDir: string;
  readonly User: string;
  readonly Mounts: MountSettings[];
  readonly SecurityOpt: string[];
}

/**
 * The value of `HOME` inside the container. The command runs as the user who owns the mounted folder, and
 * that user has no home directory in the image. `/tmp` is writable in all the lab's containers.
 */
export const homeInside = '/tmp';

/**
 * Returns the mount settings. The command runs as the folder's owner, so that this user can later read and
 * delete the command's files.
 * @param target the folder's path inside the container
 */
export async function mountedFolder(
  engine: Docker,
  directory: string,
  target: string,
): Promise<MountedFolder> {
  const options = await securityOptionsOf(engine);
  return {
    WorkingDir: target,
    User: userIn(await stat(directory), options),
    Mounts: [{ Type: 'bind', Source: resolve(directory), Target: target }],
    // SELinux would deny the container access to the folder. Relabelling would change the user's files.
    SecurityOpt: usesSeLinux(options) ? ['label=disable'] : [],
  };
}

/** @param engineOptions the `SecurityOptions` of the container engine's `/info` response */
export function usesSeLinux(engineOptions: readonly string[]): boolean {
  return engineOptions.some((option) => option.includes('name=selinux'));
}

/**
 * Returns the `uid:gid` that the folder's owner has inside a container. A rootless container engine maps that
 * owner to root.
 */
export function userIn(
  owner: { readonly uid: number; readonly gid: number },
  engineOptions: readonly string[],
): string {
  return isRootless(engineOptions) ? '0:0' : `${owner.uid}:${owner.gid}`;
}
