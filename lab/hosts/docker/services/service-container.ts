/** Translates a Compose service into a container. */
import type Docker from 'dockerode';
import type { NamedService } from '../../compose/model.ts';
import type { ServiceMount } from '../../compose/storage.ts';
import type { OutputSink } from '../container-output.ts';
import { labelsOf } from '../engine.ts';
import { LabContainer } from '../lab-container.ts';
import { volumeNameOf } from './service-volumes.ts';

/** A service whose image and mounts are ready. */
export interface Service extends NamedService {
  readonly image: string;
  readonly mounts: readonly ServiceMount[];
}

/**
 * The container is not hardened like the lab's own: real entry points write to the image's folders, change owners
 * and switch users. It has none of the service's labels, by which Compose or a reverse proxy would adopt it.
 */
export function containerOfService(
  engine: Docker,
  runId: string,
  { name, model, image, mounts }: Service,
  output: OutputSink,
): LabContainer {
  const { entrypoint, command, user = '', working_dir: directory = '', stop_signal: stopSignal = '' } = model;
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
      StopSignal: stopSignal,
      OpenStdin: model.stdin_open,
      Healthcheck: { Test: ['NONE'] },
    });
  for (const mount of mounts) addMount(container, runId, mount);
  return container;
}

function addMount(container: LabContainer, runId: string, mount: ServiceMount): LabContainer {
  const { target } = mount;
  switch (mount.kind) {
    case 'volume': {
      // A bind mount hides the image's files, whereas a new volume starts with them.
      const options = `${mount.isReadOnly ? 'ro' : 'rw'}${mount.volume.isFolder ? ',nocopy' : ''}`;
      return container.withBinds([`${volumeNameOf(runId, mount.volume)}:${target}:${options}`]);
    }
    case 'read-only':
      return container.withMounts([{ Type: 'bind', Source: mount.source, Target: target, ReadOnly: true }]);
    case 'file':
      return container.withCopyFilesToContainer([{ source: mount.source, target, mode: 0o777 }]);
    case 'content':
      return container.withCopyContentToContainer([{ content: mount.content, target, mode: 0o555 }]);
    case 'tmpfs':
      return container.withTmpFs({ [target]: mount.options });
  }
}
