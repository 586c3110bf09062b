/** Tells the volumes that belong to one node, which a power cut can hit, from those that services share. */
import { usage } from '../../support/lab-error.ts';
import { isWithin } from '../../support/is-within.ts';
import type { ServiceMount } from './storage.ts';

export type VolumeMount = Extract<ServiceMount, { kind: 'volume' }>;

export interface MountedService {
  readonly name: string;
  readonly mounts: readonly ServiceMount[];
}

export function volumeMountsOf({ mounts }: MountedService): VolumeMount[] {
  return mounts.filter((mount) => mount.kind === 'volume');
}

export function usesVolume(service: MountedService, { volume }: VolumeMount): boolean {
  return volumeMountsOf(service).some((mount) => mount.volume.key === volume.key);
}

/** Returns the writable volumes that `node` shares with no other node, and that `dataFolders` includes if it is set. */
export function dataVolumesOf(
  node: MountedService,
  nodes: readonly MountedService[],
  dataFolders: readonly string[] | undefined,
): VolumeMount[] {
  return volumeMountsOf(node).filter(
    (mount) =>
      !mount.isReadOnly &&
      (dataFolders?.some((folder) => isWithin(mount.target, folder)) ?? true) &&
      !nodes.some((other) => other.name !== node.name && usesVolume(other, mount)),
  );
}

/** @throws LabError `usage` if services would overwrite each other's copy of a file, in a volume that they share */
export function requireSeparateCopies(services: readonly MountedService[]): void {
  const copies = new Map<string, string>();
  for (const service of services)
    for (const file of service.mounts) {
      const [outer] = volumeMountsOf(service)
        .filter(({ target }) => isWithin(file.target, target))
        .toSorted((one, other) => other.target.length - one.target.length);
      if (file.kind !== 'file' || outer === undefined) continue;
      const place = `${outer.volume.key}${file.target.slice(outer.target.length)}`;
      if ((copies.get(place) ?? file.source) !== file.source)
        throw usage(
          `The service ${service.name} mounts a file of its own at ${file.target}, but shares ${outer.target} with others. Mount that file with ":ro", or add "dataFolders: [${outer.target}]" to the adapter.`,
        );
      copies.set(place, file.source);
    }
}
