/** Configures a node's container. The node is either its first process, or a child of the lab's init. */
import type Docker from 'dockerode';
import type { MountSettings } from 'dockerode';
import { LoopDisk } from '../disks/loop-disk.ts';
import { RecordedDisk } from '../disks/recorded-disk.ts';
import type { HostedNode } from '../supervisor/supervised-cluster.ts';
import { initPath } from './container-init.ts';
import type { OutputSink } from './container-output.ts';
import { LabContainer } from './lab-container.ts';
import { fileLimit, cpuLimit, type EngineCpus } from './limits.ts';
import type { MountedFolder } from './mounted-folder.ts';
import type { LabNetwork } from './networks.ts';
import { bindOf, followingMountOf } from './node-volume.ts';
import { recorderInContainer } from './volume-disks.ts';

/** Nodes are given IP addresses and need no DNS. These settings make every DNS lookup fail quickly. */
const noDns = { Dns: ['127.0.0.1'], DnsOptions: ['timeout:1', 'attempts:1'] };
/**
 * The container's network outlives the node. Without this setting, connections in TIME_WAIT would keep a
 * restarted node from listening, unless it sets SO_REUSEADDR.
 */
const noTimeWait = { Sysctls: { 'net.ipv4.tcp_max_tw_buckets': '0' } };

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
  readonly network: LabNetwork;
  readonly volume: string;
}

/** Returns a container whose first process is the node. */
export async function containerOfNode(options: NodeContainerOptions): Promise<LabContainer> {
  const { argv, environment } = await commandOf(options);
  return baseContainer(options, options.log)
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
    .withHostConfig(noTimeWait)
    .withOpenStdin()
    .withEntrypoint([initPath]);
  return disk instanceof LoopDisk
    ? container.withMounts([await followingMountOf(engine.getVolume(volume))])
    : container.withBinds([bindOf(volume)]);
}

/** Returns the complete command line and the variables for the node's next start. */
export async function commandOf(
  options: NodeContainerOptions,
): Promise<{ readonly argv: string[]; readonly environment: Readonly<Record<string, string>> }> {
  const { engine, image, folder, disk } = options;
  const { arguments: more, environment } = options.launch();
  const command = [...options.command, ...more];
  const prefix = disk instanceof RecordedDisk ? recorderInContainer(disk).prefix : [];
  if (folder !== undefined && command.length > 0) return { argv: [...prefix, ...command], environment };
  const { Entrypoint: entrypoint, Cmd: ownCommand } = (await engine.getImage(image).inspect()).Config;
  // The engine reports a missing entry point or command as null.
  const words = [prefix, entrypoint, command.length > 0 ? command : ownCommand].flat();
  return { argv: words.filter((word) => typeof word === 'string'), environment };
}

/** The container needs no Testcontainers wait strategy, because the lab itself polls `GET /status`. */
function baseContainer(options: NodeContainerOptions, output: OutputSink): LabContainer {
  const { engine, image, name, labels, network, cpus, folder, disk, hosts = [] } = options;
  const container = new LabContainer(engine, image, output)
    .withName(name)
    .withLabels(labels)
    .withStaticAddresses([network], 'node')
    // Toxiproxy serves every advertised address, including the node's own.
    .withExtraHosts(hosts.map(([host]) => ({ host, ipAddress: network.subnet.proxy })))
    .withHostConfig({ ...cpuLimit(cpus), ...fileLimit, ...noDns })
    .withBinds(disk instanceof RecordedDisk ? recorderInContainer(disk).binds : []);
  return folder === undefined ? container : container.withFolder(folder);
}
