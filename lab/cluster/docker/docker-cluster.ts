/**
 * The container cluster. Each node has its own network, shared only with Toxiproxy, so no traffic can bypass
 * the fault injection. The lab's own requests also pass through Toxiproxy. They use a separate network, the
 * "front network".
 */
import { randomBytes } from 'node:crypto';
import type { NodeId } from '../../formats/history/history.ts';
import { LabError, messageOf, usage } from '../../support/lab-error.ts';
import { siblingModule } from '../../support/sibling-module.ts';
import type { CreateCluster } from '../cluster.ts';
import { runningNodes, usesRpc } from '../supervisor/launch.ts';
import { noDisks } from '../disks/disk.ts';
import { NodeLog } from '../supervisor/node-log.ts';
import { SupervisedCluster } from '../supervisor/supervised-cluster.ts';
import { Watchdog } from '../watchdog/watchdog.ts';
import { ContainerHost } from './container-host.ts';
import { initMount } from './container-init.ts';
import { createLinks } from './docker-links.ts';
import { labelsOf, requireEngine } from './engine.ts';
import { prepareProxyImage } from './images/proxy-image.ts';
import { isInVirtualMachine, labMachineOf, type EngineSystem } from './lab-machine.ts';
import type { EngineCpus } from './limits.ts';
import { homeInside, mountedFolder, usesSeLinux } from './mounted-folder.ts';
import { createNetworks } from './networks.ts';
import { dataDirectory } from './node-volume.ts';
import { clientPort, extraPortsOf, peerPort, peersOf, portOf, publishedPorts } from './ports.ts';
import { removeLabelled } from './remove-labelled.ts';
import { requireImage } from './images/pull-image.ts';
import { startToxiproxy } from './toxiproxy-container.ts';
import { readTraffic } from './traffic.ts';
import { volumeDisks } from './volume-disks.ts';
import { VolumeSizes } from './volume-sizes.ts';

/**
 * Creates the networks, starts Toxiproxy and sets up the links. On failure, removes everything that it
 * created and rejects with a `LabError`: `engine`, `image`, `links`, or `usage` if the source is not an
 * image.
 */
export const createDockerCluster: CreateCluster = async (options) => {
  const { runId, source } = options;
  const engine = await requireEngine();
  if (source.kind !== 'image')
    throw usage(
      'The docker cluster needs an image, but was given a command. Specify an image with --image, or use --cluster process.',
    );
  const [info, proxy, init] = await Promise.all([
    engine.info() as Promise<EngineCpus & EngineSystem & { readonly SecurityOptions?: string[] }>,
    prepareProxyImage(engine),
    initMount(),
    requireImage(engine, source.image),
  ]);
  const folder =
    source.directory === undefined ? undefined : await mountedFolder(engine, source.directory, '/node');
  await using resources = new AsyncDisposableStack();
  const watchdog = resources.use(await Watchdog.start());
  const remover = siblingModule(import.meta.url, './remove-labelled');
  const release = watchdog.guard({ kind: 'command', argv: [process.execPath, remover, runId] });
  try {
    const labels = labelsOf(runId);
    const networks = await createNetworks(engine, options, labels, isInVirtualMachine(info));
    const proxyLog = resources.use(new NodeLog(options, 'toxiproxy'));
    const machine = labMachineOf(info, networks);
    const ports = publishedPorts(networks, usesRpc(options));
    const { image } = proxy;
    const server = await startToxiproxy({ engine, runId, labels, image, networks, ports, log: proxyLog });
    const { fakePeers, ...links } = await createLinks({
      options,
      networks,
      machine,
      server,
      watchdog,
      resources,
    });
    const volumeOf = (node: NodeId) => `raft-lab-${runId}-${node}-data`;
    const volumes = new Map(runningNodes(options).map((node) => [node, volumeOf(node)]));
    const disks =
      options.powerCuts === true
        ? await volumeDisks(engine, labels, volumes, options)
        : noDisks('no power cut was planned');
    const token = randomBytes(16).toString('hex');
    const volumeSizes = new VolumeSizes(engine);
    let isRemoved = false;
    const proxyFailure = Promise.withResolvers<LabError>();
    void server.exited.then((code) => {
      if (isRemoved) return;
      const problem = `The proxy between the nodes exited with code ${code}. See toxiproxy.log, and run again.`;
      proxyFailure.resolve(new LabError('links', problem));
    });
    // The init and a loop disk are mounted from paths of this machine. SELinux denies that, and an engine elsewhere
    // could resolve the disk's path to another directory.
    const canMount = networks.isRouted || disks.disks.size === 0;
    const usableInit = canMount && !usesSeLinux(info.SecurityOptions ?? []) ? init : undefined;
    const hosts: ContainerHost[] = [];
    const cluster = new SupervisedCluster({
      kind: 'docker',
      create: createDockerCluster,
      options,
      token,
      ...links,
      proxy,
      failure: proxyFailure.promise,
      disks,
      inherited: folder === undefined ? {} : { HOME: homeInside },
      addressesOf: (id) => ({
        peers: peersOf(networks, id),
        listenPeer: `0.0.0.0:${peerPort}`,
        listenClient: `0.0.0.0:${clientPort}`,
        data: dataDirectory,
        extraPorts: extraPortsOf(networks, options.adapter?.extraPorts),
      }),
      hostOf(hosted) {
        const { id } = hosted;
        const network = networks.ofNode.get(id);
        if (network === undefined) throw new Error(`${id} has no network`);
        const host = new ContainerHost({
          ...hosted,
          engine,
          cpus: info,
          labels,
          network,
          folder,
          volumeSizes,
          init: usableInit,
          image: source.image,
          command: source.command ?? [],
          name: `raft-lab-${runId}-${id}`,
          volume: volumeOf(id),
        });
        hosts.push(host);
        return host;
      },
      originOf: (node, via) => server.urlOf(portOf(networks, node, via)),
      // The counts also include responses to clients, because they come from the network interfaces. The
      // result is empty if the container engine is remote.
      peerBytesSent: () => readTraffic(server.pid(), networks.ofNode),
      fakePeersOf: fakePeers && (() => fakePeers),
      async remove(supervisors) {
        isRemoved = true;
        await removeLabelled(runId);
        const starting = [
          ...supervisors.map((supervisor) => supervisor.starting),
          server.lastRestart(),
        ].filter((start) => start !== undefined);
        if (starting.length > 0) {
          // A node or proxy that was still starting may have created its container after the cleanup above.
          await Promise.allSettled(starting);
          await removeLabelled(runId);
        }
        release();
      },
      resources,
    });
    // The cluster now owns the resources, and must release them if a container cannot be prepared.
    const failed = (await Promise.allSettled(hosts.map((host) => host.prepare()))).find(
      (result) => result.status === 'rejected',
    );
    if (failed === undefined) return cluster;
    await cluster[Symbol.asyncDispose]();
    throw failed.reason;
  } catch (error) {
    if (error instanceof LabError) throw error;
    throw new LabError('engine', `The container engine could not set up the cluster: ${messageOf(error)}`, {
      cause: error,
    });
  }
};
