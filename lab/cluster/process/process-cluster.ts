import { randomBytes } from 'node:crypto';
import { chmod, chown, mkdir } from 'node:fs/promises';
import { join } from 'node:path';
import { usage } from '../../support/lab-error.ts';
import { ProxyProcess } from '../proxy/proxy-process.ts';
import type { Traffic } from '../proxy/toxic.ts';
import type { NodeId } from '../../formats/history/history.ts';
import { proxyNameOf, ToxiproxyLinks } from '../network/toxiproxy-links.ts';
import { directLinks } from '../network/direct-links.ts';
import type { ClusterOptions, AccessPath } from '../cluster.ts';
import { runningNodes } from '../supervisor/launch.ts';
import { SupervisedCluster } from '../supervisor/supervised-cluster.ts';
import { Watchdog } from '../watchdog/watchdog.ts';
import { killMarked } from './kill-all.ts';
import { environmentFor, sandboxUserOf, runAs } from './sandbox-user.ts';
import { makeOutputPipes } from './output-pipe.ts';
import { reservePorts } from './ports.ts';
import { processDisks } from './process-disks.ts';
import { processGroupOf } from './process-group.ts';
import { processHost } from './process-host.ts';
import { requireOwnHosts } from './spawn-command.ts';
import { dataDirectoryIn, removeRunDirectory, runDirectoryOf } from './run-directory.ts';
import { createTopology, extraPortsOf, peersOf, portsNeeded, type Topology } from './topology.ts';

/**
 * Creates a cluster of child processes on loopback addresses. Each node runs in its own Unix session, and its
 * links go through a proxy in a separate process.
 * @throws LabError `usage` if `options.source` is not a command, and `port`, `links` or `environment` if the
 * cluster cannot be set up
 */
export const createProcessCluster = async (options: ClusterOptions): Promise<SupervisedCluster> => {
  if (options.source.kind !== 'command') {
    throw usage(
      `the process cluster needs a command, but was given the image ${options.source.image}; specify a command, or use the docker cluster`,
    );
  }
  const { argv, directory = process.cwd() } = options.source;
  const user = await sandboxUserOf(directory);
  if (options.adapter !== undefined) await requireOwnHosts(user);
  await using building = new AsyncDisposableStack();

  // An environment variable that identifies the proxy process of this run. Nodes do not get it.
  const mark = { RAFT_LAB_RUN: options.runId };
  const { adapter } = options;
  const portCount = portsNeeded(options.nodes.length, adapter?.extraPorts?.length);
  const ports = building.use(await reservePorts(portCount, options.firstPort));
  const topology = createTopology(options.nodes, ports, { isDirect: options.alone !== undefined, adapter });
  // Start the proxy without waiting for the watchdog. If the lab dies before the watchdog is ready, the
  // proxy's standard input closes, and the proxy exits by itself.
  const starts = [
    Watchdog.start().then((started) => building.use(started)),
    options.alone === undefined
      ? ProxyProcess.start(topology.proxyAddress, mark).then((started) => building.use(started))
      : Promise.resolve(undefined),
  ] as const;
  // Wait for both starts, even if one fails. Otherwise the slower process could finish starting after the
  // cleanup, and would be left running.
  await Promise.allSettled(starts);
  const [watchdog, proxy] = await Promise.all(starts);
  if (proxy !== undefined)
    building.defer(watchdog.guard({ kind: 'process-group', ...processGroupOf(proxy.pid) }));
  const runDirectory = runDirectoryOf(options.runId);
  const token = randomBytes(16).toString('hex');
  watchdog.guard({ kind: 'directory', path: runDirectory });
  const variable = `RAFT_CLUSTER_TOKEN=${token}`;
  const releaseMarked = watchdog.guard({ kind: 'environment', variable });
  // On disposal, unregister the sandbox user from the watchdog. Otherwise the watchdog would kill the nodes
  // of other clusters that still run as the same user.
  if (user !== undefined) building.defer(watchdog.guard({ kind: 'user', uid: user.uid }));
  building.defer(() => removeRunDirectory(runDirectory));
  if (user !== undefined) building.use(runAs(user));
  const dataDirectoryOf = (node: NodeId) => dataDirectoryIn(runDirectory, node);
  for (const node of options.nodes) {
    await mkdir(dataDirectoryOf(node), { recursive: true });
    if (user === undefined) continue;
    await chown(dataDirectoryOf(node), user.uid, user.gid);
    await chmod(dataDirectoryOf(node), 0o700);
  }
  const outputPipes = await makeOutputPipes(runDirectory, runningNodes(options), user);

  const links =
    proxy === undefined
      ? directLinks
      : await ToxiproxyLinks.create(await proxy.recording(options, topology.proxies));
  return new SupervisedCluster({
    kind: 'process',
    create: createProcessCluster,
    options,
    token,
    links,
    proxy: proxy === undefined ? undefined : { name: 'built-in' },
    disks: await processDisks(options, runDirectory, user),
    inherited: environmentFor(user, directory),
    addressesOf: (id) => ({
      peers: peersOf(id, topology),
      listenPeer: addressIn(topology.peerAddresses, id),
      listenClient: addressIn(topology.clientAddresses, id),
      data: dataDirectoryOf(id),
      extraPorts: extraPortsOf(id, topology),
    }),
    hostOf: (hosted) =>
      processHost({
        ...hosted,
        command: argv,
        directory,
        user,
        watchdog,
        dataDirectory: dataDirectoryOf(hosted.id),
        clientAddress: addressIn(topology.clientAddresses, hosted.id),
        hostsFile: join(runDirectory, hosted.id, 'hosts'),
        outputPipe: outputPipes.get(hosted.id),
      }),
    originOf: (node, via) => `http://${addressOf(node, via, topology)}`,
    peerBytesSent: async () => sentBytes(options.nodes, topology, (await proxy?.traffic()) ?? new Map()),
    fakePeersOf: (node) => new Map([...topology.peerAddresses].filter(([peer]) => peer !== node)),
    async remove(supervisors) {
      const kills = await Promise.allSettled(supervisors.map((supervisor) => supervisor.kill()));
      // Do not throw if a kill failed: that error would hide the node's earlier start error. The watchdog
      // will try the kill again.
      if (kills.some(({ status }) => status === 'rejected')) return;
      // Also kill any other process that has this cluster's token in its environment. If a node asked an
      // external service to start a process, that process is not among the node's descendants.
      await killMarked(variable);
      releaseMarked();
    },
    resources: building,
  });
};

/**
 * Returns the bytes that each node has sent to its peers. A node sends upstream on the connections that it
 * opened, and downstream on those that it accepted.
 */
function sentBytes(
  nodes: readonly NodeId[],
  { proxies }: Topology,
  traffic: ReadonlyMap<string, Traffic>,
): Map<NodeId, number> {
  const sent = new Map(nodes.map((node) => [node, 0]));
  const add = (node: string, bytes: number) => sent.set(node, (sent.get(node) ?? 0) + bytes);
  for (const proxy of proxies) {
    const { from, to } = proxy;
    const counts = traffic.get(proxyNameOf(proxy));
    if (counts === undefined || from === 'clients' || from === to) continue;
    add(from, counts.upstream);
    add(to, counts.downstream);
  }
  return sent;
}

function addressOf(
  node: NodeId,
  via: AccessPath | 'peers',
  { proxies, clientAddresses, peerAddresses }: Topology,
): string {
  if (via === 'peers') return addressIn(peerAddresses, node);
  const link = proxies.find(({ from, to }) => from === 'clients' && to === node);
  return (via === 'clients' ? link?.listen : undefined) ?? addressIn(clientAddresses, node);
}

function addressIn(addresses: ReadonlyMap<NodeId, string>, node: NodeId): string {
  const address = addresses.get(node);
  if (address !== undefined) return address;
  throw new Error(`there is no ${node} in this cluster, only ${[...addresses.keys()].join(', ')}`);
}
