import type Docker from 'dockerode';
import { LabError, messageOf, usage } from '../../support/lab-error.ts';
import { NodeStartError } from '../cluster.ts';
import { RecordedDisk } from '../disks/recorded-disk.ts';
import type { Incarnation, NodeHost } from '../supervisor/node-host.ts';
import type { HostedNode } from '../supervisor/supervised-cluster.ts';
import { incarnationOf } from './container-incarnation.ts';
import { captureOutput } from './container-output.ts';
import { engineStatus, tolerate } from './engine.ts';
import { LabContainer } from './lab-container.ts';
import { fileLimit, cpuLimit, type EngineCpus } from './limits.ts';
import type { MountedFolder } from './mounted-folder.ts';
import type { LabNetwork } from './networks.ts';
import { bindOf, makeDataDirectory, volumesOf } from './node-volume.ts';
import { recorderInContainer } from './volume-disks.ts';
import type { VolumeSizes } from './volume-sizes.ts';

/** Nodes are given IP addresses and need no DNS. These settings make every DNS lookup fail quickly. */
const noDns = { Dns: ['127.0.0.1'], DnsOptions: ['timeout:1', 'attempts:1'] };

export interface ContainerHostOptions extends HostedNode {
  readonly engine: Docker;
  readonly cpus: EngineCpus;
  readonly image: string;
  /** Replaces the image's own command, if not empty. */
  readonly command: readonly string[];
  /** If set, the command runs in this folder and bypasses the image's entry point. */
  readonly folder: MountedFolder | undefined;
  readonly name: string;
  readonly labels: Record<string, string>;
  readonly network: LabNetwork;
  readonly volume: string;
  readonly volumeSizes: VolumeSizes;
}

/**
 * Runs a node in a container, with its data on a volume. Testcontainers starts the container the first time,
 * and dockerode restarts it after a kill.
 */
export function containerHost(options: ContainerHostOptions): NodeHost {
  const { engine, labels, volume, volumeSizes, disk, log } = options;
  let container: Docker.Container | undefined;
  let volumes: readonly string[] = [];

  async function firstStart(): Promise<Incarnation> {
    await engine.createVolume({ Name: volume, Labels: labels });
    const entries =
      disk instanceof RecordedDisk && !(await disk.isEmpty()) ? [] : await options.initialData();
    const node = (await nodeContainer(options)).withPreparation(async (created) => {
      await makeDataDirectory(created, entries);
      if (entries.length > 0) await disk?.flush();
      if (disk instanceof RecordedDisk) await disk.beginIncarnation();
      volumes = await volumesOf(created);
    });
    const started = await node.start().finally(() => (container = node.created));
    return incarnationOf(engine, engine.getContainer(started.getId()), node.waitForEnd());
  }

  async function restart(stopped: Docker.Container): Promise<Incarnation> {
    const waitForEnd = await captureOutput(engine, stopped, log);
    if (disk instanceof RecordedDisk) await disk.beginIncarnation();
    await stopped.start();
    return incarnationOf(engine, stopped, waitForEnd());
  }

  return {
    async start() {
      try {
        return await (container === undefined ? firstStart() : restart(container));
      } catch (error) {
        throw whyNotStarted(error, container !== undefined, options);
      }
    },
    async wipe() {
      await container?.remove({ force: true, v: true });
      container = undefined;
      if (disk !== undefined) await disk.renew();
      else await tolerate(engine.getVolume(volume).remove(), 404);
    },
    diskBytes: async () => (container === undefined ? 0 : volumeSizes.sumOf(volumes)),
  };
}

/**
 * Configures a node's container. It needs no Testcontainers wait strategy, because the lab itself polls `GET
 * /status` until the node is ready.
 */
async function nodeContainer(options: ContainerHostOptions): Promise<LabContainer> {
  const { engine, image, log, name, labels, network, volume, cpus, folder, disk, hosts = [] } = options;
  const { arguments: more, environment } = options.launch();
  const command = [...options.command, ...more];
  const recorder = disk instanceof RecordedDisk ? recorderInContainer(disk) : { binds: [], prefix: [] };
  const container = new LabContainer(engine, image, log)
    .withName(name)
    .withLabels(labels)
    .withEnvironment(environment)
    .withStaticAddresses([network], 'node')
    // Toxiproxy serves every advertised address, including the node's own.
    .withExtraHosts(hosts.map(([host]) => ({ host, ipAddress: network.subnet.proxy })))
    .withHostConfig({
      ...cpuLimit(cpus),
      ...fileLimit,
      ...noDns,
      Binds: [bindOf(volume), ...recorder.binds],
    });
  if (folder !== undefined) container.withCommandIn(folder, command);
  if (recorder.prefix.length > 0) {
    const { Entrypoint: entrypoint, Cmd: ownCommand } = (await engine.getImage(image).inspect()).Config;
    const argv =
      folder !== undefined && command.length > 0
        ? command
        : [entrypoint ?? [], command.length > 0 ? command : ownCommand].flat();
    return container
      .withEntrypoint(recorder.prefix)
      .withCommand(argv.filter((word) => typeof word === 'string'));
  }
  if (folder !== undefined) return container;
  return command.length === 0 ? container : container.withCommand(command);
}

function whyNotStarted(
  error: unknown,
  isCreated: boolean,
  { id, image, command, folder, log }: ContainerHostOptions,
): Error {
  if (error instanceof LabError && error.code === 'usage') return error;
  const reason = messageOf(error);
  if (!isCreated)
    return new LabError('engine', `Could not create a container from ${image}: ${reason}`, {
      cause: error,
    });
  const program = folder === undefined ? undefined : command[0];
  if (program !== undefined && engineStatus(error) === 400)
    return usage(`cannot run ${JSON.stringify(program)} in the image ${image}: ${reason}`);
  // The container engine responds with 400 or 404 if the command does not exist in the image. That is the
  // fault of the node's image, not of the lab.
  if (engineStatus(error) === 400 || engineStatus(error) === 404)
    return new NodeStartError(id, 'exited', `${id} could not be started: ${reason}`, log.tail());
  return new LabError('engine', `The container of ${id} could not be started: ${reason}`, { cause: error });
}
