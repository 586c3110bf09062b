/** Configures a node's container. The node is either its first process, or a child of the lab's init. */
import { posix } from 'node:path';
import type Docker from 'dockerode';
import type { MountSettings } from 'dockerode';
import { LoopDisk } from '../../disks/loop-disk.ts';
import { initPath, type NodeCommand } from './container-init.ts';
import type { OutputSink } from './container-output.ts';
import { LabContainer } from './lab-container.ts';
import { fileLimit, cpuLimit, type EngineCpus } from './limits.ts';
import type { MountedFolder } from './mounted-folder.ts';
import { bindOf, dataDirectory, followingMountOf } from './node-volume.ts';
import type { DockerTopology } from './topology.ts';
import type { HostedNode } from '../supervisor/member.ts';
import { containedRecorder } from './contained-recorder.ts';

export interface NodeContainerOptions extends HostedNode {
  readonly engine: Docker;
  readonly cpus: EngineCpus;
  readonly image: string;
  /** Replaces the image's own command, if not empty. */
  readonly command: readonly string[];
  /** If set, the command runs in this folder and bypasses the image's entry point. */
  readonly folder: MountedFolder | undefined;
  readonly name: string;
  readonly labels: Record<string, string>;
  readonly topology: Pick<DockerTopology, 'connect'>;
  readonly volume: string;
}

/** Returns a container whose first process is the node. */
export function containerOfNode(
  options: NodeContainerOptions,
  { argv, environment, directory }: NodeCommand,
): LabContainer {
  return baseContainer(options, options.log)
    .withConfig(directory === undefined ? {} : { WorkingDir: directory })
    .withBinds([bindOf(options.volume)])
    .withEnvironment(environment)
    .withEntrypoint(argv);
}

/** Returns a container whose first process is the lab's init. A loop disk must be unmounted while it starts. */
export async function containerOfInit(
  options: NodeContainerOptions,
  init: MountSettings,
  output: OutputSink,
): Promise<LabContainer> {
  const { engine, volume, disk } = options;
  const container = baseContainer(options, output)
    .withMounts([init])
    .withOpenStdin()
    .withEntrypoint([initPath]);
  return disk instanceof LoopDisk
    ? container.withMounts([await followingMountOf(engine.getVolume(volume))])
    : container.withBinds([bindOf(volume)]);
}

/** Returns the complete command line and the variables for the node's next start. */
export async function commandOf(options: NodeContainerOptions): Promise<NodeCommand> {
  const { engine, image, folder } = options;
  const { arguments: more, environment, startsInData } = options.launch();
  const command = [...options.command, ...more];
  const { prefix } = containedRecorder(options);
  const started = (
    [program = '', ...rest]: readonly string[],
    home: string,
    isMoved: boolean,
  ): NodeCommand => ({
    argv: [
      ...prefix,
      isMoved && program.includes('/') ? posix.resolve('/', home, program) : program,
      ...rest,
    ],
    environment,
    directory: isMoved ? dataDirectory : undefined,
  });
  if (folder !== undefined && command.length > 0) return started(command, folder.WorkingDir, startsInData);
  const { Config: config } = await engine.getImage(image).inspect();
  // The engine reports a missing entry point or command as null.
  const own = [config.Entrypoint, command.length > 0 ? [] : config.Cmd]
    .flat()
    .filter((word) => typeof word === 'string');
  // The image's own arguments, as in `python app.py`, may be relative to its working directory.
  return started([...own, ...command], config.WorkingDir || '/', startsInData && own.length <= 1);
}

/** The container needs no Testcontainers wait strategy, because the lab itself polls `GET /status`. */
function baseContainer(options: NodeContainerOptions, output: OutputSink): LabContainer {
  const { engine, image, name, labels, topology, cpus, folder } = options;
  const container = topology
    .connect(new LabContainer(engine, image, output), options)
    .withName(name)
    .withLabels(labels)
    .withHostConfig({ ...cpuLimit(cpus), ...fileLimit })
    .withBinds(containedRecorder(options).binds);
  return folder === undefined ? container : container.withFolder(folder);
}
