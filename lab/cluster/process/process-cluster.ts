import { randomBytes } from 'node:crypto';
import { chmod, chown, mkdir } from 'node:fs/promises';
import { join } from 'node:path';
import { usage } from '../../support/lab-error.ts';
import { ProxyProcess } from '../proxy/proxy-process.ts';
import type { Traffic } from '../proxy/toxic.ts';
import type { NodeId } from '../../formats/history/history.ts';
import { proxyNameOf, ToxiproxyLinks } from '../network/toxiproxy-links.ts';
import { undisturbedLinks } from '../network/undisturbed-links.ts';
import type { ClusterOptions, Entrance } from '../cluster.ts';
import { runningNodes } from '../launch.ts';
import { insertDisks, LoopDisk, noDisks, ownShell, type NodeDisks } from '../loop-disk.ts';
import { SupervisedCluster } from '../supervised-cluster.ts';
import { Watchdog } from '../watchdog/watchdog.ts';
import { killMarked } from './kill-all.ts';
import { environmentFor, isRoot, ownUserOf, runAs } from './own-user.ts';
import { reservePorts } from './ports.ts';
import { processGroupOf } from './process-group.ts';
import { processHost } from './process-host.ts';
import { requireOwnHosts } from './spawn-command.ts';
import { imagesOf, removeOldImages, removeRunDirectory, runDirectoryOf } from './run-directory.ts';
import { layOut, peersOf, portsNeeded, type Topology } from './topology.ts';

/**
 * Nodes as child processes on loopback, each in a session of its own, joined by directed links through
 * a proxy in another process. Rejects with a `LabError`: `usage` for a source that is not a command, `port`,
 * `links`, or `environment`.
 */
export const createProcessCluster = async (options: ClusterOptions): Promise<SupervisedCluster> => {
  if (options.source.kind !== 'command') {
    throw usage(
      `the process cluster runs a command, not the image ${options.source.image}; give a command, or choose the docker cluster`,
    );
  }
  const { argv, directory = process.cwd() } = options.source;
  const user = await ownUserOf(directory);
  if (options.adapter !== undefined) await requireOwnHosts(user);
  await using building = new AsyncDisposableStack();

  // Nodes get the contract's variables and nothing else; the lab's own helpers say whose they are.
  const mark = { RAFT_LAB_RUN: options.runId };
  const ports = building.use(await reservePorts(portsNeeded(options.nodes.length), options.firstPort));
  const topology = layOut(options.nodes, ports, { isDirect: options.alone !== undefined });
  // Until the watchdog knows of it, the proxy's own standard input ties it to the lab.
  const starts = [
    Watchdog.start(mark).then((started) => building.use(started)),
    options.alone === undefined
      ? ProxyProcess.start(topology.proxyAddress, mark).then((started) => building.use(started))
      : Promise.resolve(undefined),
  ] as const;
  // If one fails, the other must have started by then, or it would not be disposed of.
  await Promise.allSettled(starts);
  const [watchdog, proxy] = await Promise.all(starts);
  if (proxy !== undefined) watchdog.guard({ kind: 'process-group', ...processGroupOf(proxy.pid) });
  const runDirectory = runDirectoryOf(options.runId);
  const token = randomBytes(16).toString('hex');
  watchdog.guard({ kind: 'directory', path: runDirectory });
  watchdog.guard({ kind: 'environment', variable: `RAFT_CLUSTER_TOKEN=${token}` });
  // Other clusters may run as the same user when this one is disposed of. Then the watchdog must leave them alone.
  if (user !== undefined) building.defer(watchdog.guard({ kind: 'user', uid: user.uid }));
  building.defer(() => removeRunDirectory(runDirectory));
  if (user !== undefined) building.use(runAs(user));
  const dataDirectoryOf = (node: NodeId) => join(runDirectory, node, 'data');
  for (const node of options.nodes) {
    await mkdir(dataDirectoryOf(node), { recursive: true });
    if (user === undefined) continue;
    await chown(dataDirectoryOf(node), user.uid, user.gid);
    await chmod(dataDirectoryOf(node), 0o700);
  }

  const links =
    proxy === undefined
      ? undisturbedLinks
      : await ToxiproxyLinks.create(await proxy.recording(options, topology.proxies));
  return new SupervisedCluster({
    kind: 'process',
    options,
    token,
    links,
    proxy: proxy === undefined ? undefined : { name: 'built-in' },
    disks: await disksFor(options, runDirectory),
    inherited: environmentFor(user, directory),
    placeOf: (id) => ({
      peers: peersOf(id, topology),
      listenPeer: addressIn(topology.peerAddresses, id),
      listenClient: addressIn(topology.clientAddresses, id),
      data: dataDirectoryOf(id),
    }),
    hostOf: (guest) =>
      processHost({
        ...{ ...guest, command: argv, directory, user, watchdog },
        dataDirectory: dataDirectoryOf(guest.id),
        clientAddress: addressIn(topology.clientAddresses, guest.id),
        hostsFile: join(runDirectory, guest.id, 'hosts'),
      }),
    originOf: (node, entrance) => `http://${addressOf(node, entrance, topology)}`,
    peerBytesSent: async () => sentBytes(options.nodes, topology, (await proxy?.traffic()) ?? new Map()),
    playedPeersOf: (node) => new Map([...topology.peerAddresses].filter(([peer]) => peer !== node)),
    async remove(supervisors) {
      const kills = await Promise.allSettled(supervisors.map((supervisor) => supervisor.kill()));
      // A second error for the same node would hide the one from its start. The watchdog tries once more.
      if (kills.some(({ status }) => status === 'rejected')) return;
      // Also those that a service started with a node's environment.
      await killMarked(`RAFT_CLUSTER_TOKEN=${token}`);
    },
    resources: building,
  });
};

/** Puts a disk that can lose its power over each node's directory, or over none. */
async function disksFor(options: ClusterOptions, runDirectory: string): Promise<NodeDisks> {
  if (options.powerCuts !== true) return noDisks('no power cut was planned');
  if (!isRoot()) return noDisks('only root can mount the disks for it, and the lab does not run as root');
  await removeOldImages();
  const images = imagesOf(runDirectory);
  await mkdir(images);
  const diskOf = (node: NodeId) => new LoopDisk(ownShell, join(runDirectory, node), join(images, node));
  return insertDisks(new Map(runningNodes(options).map((node) => [node, diskOf(node)])));
}

/**
 * The proxy counts a node's bytes upstream on connections that the node dialled, and downstream on those that
 * it accepted.
 */
function sentBytes(
  nodes: readonly NodeId[],
  { proxies }: Topology,
  traffic: ReadonlyMap<string, Traffic>,
): Map<NodeId, number> {
  const sent = new Map(nodes.map((node) => [node, 0]));
  const add = (node: string, bytes: number) => sent.set(node, (sent.get(node) ?? 0) + bytes);
  for (const { from, to } of proxies) {
    const counts = traffic.get(proxyNameOf({ from, to }));
    if (counts === undefined || from === 'clients') continue;
    add(from, counts.upstream);
    add(to, counts.downstream);
  }
  return sent;
}

function addressOf(
  node: NodeId,
  entrance: Entrance | 'peers',
  { proxies, clientAddresses, peerAddresses }: Topology,
): string {
  if (entrance === 'peers') return addressIn(peerAddresses, node);
  const link = proxies.find(({ from, to }) => from === 'clients' && to === node);
  return (entrance === 'clients' ? link?.listen : undefined) ?? addressIn(clientAddresses, node);
}

function addressIn(addresses: ReadonlyMap<NodeId, string>, node: NodeId): string {
  const address = addresses.get(node);
  if (address !== undefined) return address;
  throw new Error(`there is no ${node} in this cluster, only ${[...addresses.keys()].join(', ')}`);
}
