/** Translates a Compose service into a container. */
import type Docker from 'dockerode';
import type { NamedService } from '../../compose/model.ts';
import type { ServiceMount } from '../../compose/storage.ts';
import type { OutputSink } from '../container-output.ts';
import { labelsOf } from '../engine.ts';
import { LabContainer } from '../lab-container.ts';
import { tarArchive } from '../tar.ts';
import { copyOf } from './file-copies.ts';
import type { ServiceVolumes } from './service-volumes.ts';

/** A service whose image and mounts are ready. */
export interface PreparedService extends NamedService {
  readonly image: string;
  readonly mounts: readonly ServiceMount[];
}

/**
 * The container is not hardened like the lab's own: real entry points write to the image's folders, change owners
 * and switch users. It has none of the service's labels, by which Compose or a reverse proxy would adopt it.
 * @param onCopied called before the start, when the volumes have their files
 */
export function containerOfService(
  engine: Docker,
  runId: string,
  { name, model, image, mounts }: PreparedService,
  volumes: ServiceVolumes,
  output: OutputSink,
  onCopied?: () => Promise<unknown>,
): LabContainer {
  const { entrypoint, command, user = '', working_dir: directory = '' } = model;
  const variables = Object.entries(model.environment).filter(
    (entry): entry is [string, string] => entry[1] !== null,
  );
  const container = new LabContainer(engine, image, output, {
    LogConfig: { Type: 'none', Config: {} },
    Init: model.init,
    CapAdd: model.cap_add,
    CapDrop: model.cap_drop,
    GroupAdd: model.group_add,
    // SELinux would deny access to a read-only folder. Relabelling would change the user's files.
    SecurityOpt: [...model.security_opt, 'label=disable'],
    ShmSize: model.shm_size,
    Ulimits: Object.entries(model.ulimits).map(([Name, limit]) =>
      typeof limit === 'number'
        ? { Name, Soft: limit, Hard: limit }
        : { Name, Soft: limit.soft, Hard: limit.hard },
    ),
  })
    .withName(`raft-lab-${runId}-service-${name}`)
    // An image that Compose has built carries the name of its project.
    .withLabels({ ...labelsOf(runId), 'com.docker.compose.project': `raft-lab-${runId}` })
    .withEnvironment(Object.fromEntries(variables))
    .withConfig({
      Entrypoint: entrypoint?.length === 0 ? [''] : (entrypoint ?? undefined),
      Cmd: command ?? undefined,
      User: user,
      WorkingDir: directory,
      OpenStdin: model.stdin_open,
      ...(model.platform !== undefined && { platform: model.platform }),
      Healthcheck: { Test: ['NONE'] },
    });
  for (const mount of mounts) addMount(container, volumes, mount);
  return container.withPreparation(async (created) => {
    const members = [];
    for (const mount of mounts) {
      const path = mount.target.slice(1);
      if (mount.kind === 'file') members.push(...(await copyOf(engine, mount.source, path)));
      if (mount.kind === 'content') members.push({ ...mount, name: path });
    }
    if (members.length > 0) await created.putArchive(await tarArchive(members), { path: '/' });
    await onCopied?.();
  });
}

function addMount(container: LabContainer, volumes: ServiceVolumes, mount: ServiceMount): LabContainer {
  const { target } = mount;
  switch (mount.kind) {
    case 'volume': {
      // A bind mount hides the image's files, whereas a new volume starts with them.
      const options = `${mount.isReadOnly ? 'ro' : 'rw'}${mount.volume.folder === undefined ? '' : ',nocopy'}`;
      return container.withBinds([`${volumes.nameOf(mount.volume)}:${target}:${options}`]);
    }
    case 'read-only':
      return container.withMounts([{ Type: 'bind', Source: mount.source, Target: target, ReadOnly: true }]);
    case 'file':
    case 'content':
      return container;
    case 'tmpfs':
      return container.withTmpFs({ [target]: mount.options });
  }
}
