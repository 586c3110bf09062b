/** Connects the nodes of a process cluster: on loopback addresses that the lab assigns, or by transparent links. */
import type { NodeId } from '../../formats/history/history.ts';
import { messageOf } from '../../support/lab-error.ts';
import type { ClusterOptions } from '../../cluster/cluster.ts';
import { directLinks } from '../../network/direct-links.ts';
import type { DirectedProxy } from '../../network/toxics-of.ts';
import { connectToxiproxy } from '../../network/toxiproxy-client.ts';
import { ToxiproxyLinks } from '../../network/toxiproxy-links.ts';
import { addressesOf, portsOf, prefersTransparentLinks } from '../../network/transparent/addresses.ts';
import { proxiesTo } from '../../network/transparent/router.ts';
import { TransparentLinks } from '../../network/transparent/transparent-links.ts';
import type { ClusterProxy } from '../../network/proxy/proxy-process.ts';
import { runningNodes } from '../supervisor/launch.ts';
import type { SupervisedClusterOptions } from '../supervisor/supervised-cluster.ts';
import { createNamespaceNetwork, type NamespaceNetwork } from './namespaces/namespace-network.ts';
import { reservePorts } from './ports.ts';
import type { Infrastructure } from './infrastructure.ts';
import { addressFromLab, addressIn, createTopology, peersOf, portsNeeded } from './topology.ts';
import { type NodeAddresses, needsTransparentLinks } from '../../adapters/addressing.ts';
import type { LabAccess } from '../supervisor/member.ts';

export interface ProcessNetwork extends Pick<
  SupervisedClusterOptions,
  'links' | 'originOf' | 'dialOf' | 'fakePeersOf' | 'failure'
> {
  readonly proxy: ClusterProxy | undefined;
  readonly addressesOf: (node: NodeId) => Omit<NodeAddresses, 'data'>;
  readonly namespaces?: NamespaceNetwork['ofNode'];
  /** Why the cluster has assigned links, although it would prefer transparent ones. */
  readonly whyAssigned?: string;
}

/** @param resources receives what has to be released with the cluster */
export async function createProcessNetwork(
  options: ClusterOptions,
  infrastructure: Infrastructure,
  resources: AsyncDisposableStack,
): Promise<ProcessNetwork> {
  const { isConfined } = infrastructure;
  if (!isConfined && !prefersTransparentLinks(options))
    return assignedNetwork(options, infrastructure, resources);
  let network: NamespaceNetwork;
  try {
    network = resources.use(await createNamespaceNetwork(options, await infrastructure.router(options)));
  } catch (error) {
    if (isConfined || needsTransparentLinks(options.adapter ?? {})) throw error;
    return { ...(await assignedNetwork(options, infrastructure, resources)), whyAssigned: messageOf(error) };
  }
  return transparentNetwork(options, network, infrastructure, resources);
}

async function assignedNetwork(
  options: ClusterOptions,
  infrastructure: Infrastructure,
  resources: AsyncDisposableStack,
): Promise<ProcessNetwork> {
  const { nodes, firstPort, adapter } = options;
  const isDirect = options.alone !== undefined;
  const ports = resources.use(await reservePorts(portsNeeded(nodes.length), firstPort));
  const topology = createTopology(nodes, ports, { isDirect, sharesPeerPort: adapter !== undefined });
  const proxy = isDirect
    ? undefined
    : resources.use(await (await infrastructure.proxy(options, topology.proxyAddress)).forCluster());
  return {
    proxy,
    ...(proxy && { failure: proxy.failure }),
    links:
      proxy === undefined
        ? directLinks
        : await ToxiproxyLinks.create(await proxy.recording(options, topology.proxies)),
    addressesOf: (node) => ({
      peers: peersOf(node, topology),
      listenPeer: addressIn(topology.peerAddresses, node),
      listenClient: addressIn(topology.clientAddresses, node),
      extraPorts: {},
    }),
    originOf: (node, via) => `http://${addressFromLab(node, via, topology)}`,
    fakePeersOf: (node) => new Map([...topology.peerAddresses].filter(([peer]) => peer !== node)),
  };
}

/** The lab's proxies to each node. */
const labLinks = [
  { via: 'clients', port: 'client', from: 'clients' },
  { via: 'observer', port: 'client', from: 'observer' },
  { via: 'client-peers', port: 'peer', from: 'clients', extraPort: 'peer' },
  { via: 'peers', port: 'peer', from: 'observer', extraPort: 'peer' },
] as const;

async function transparentNetwork(
  options: ClusterOptions,
  network: NamespaceNetwork,
  infrastructure: Infrastructure,
  resources: AsyncDisposableStack,
): Promise<ProcessNetwork> {
  const { nodes, firstPort, adapter, alone } = options;
  const { ips, router } = network;
  const { host, first } = resources.use(await reservePorts(1 + labLinks.length * nodes.length, firstPort));
  const onLoopback = (node: NodeId, via: LabAccess): string =>
    `${host}:${first + 1 + labLinks.findIndex((link) => link.via === via) * nodes.length + nodes.indexOf(node)}`;
  const fromLab = runningNodes(options).flatMap((to) =>
    labLinks.map(({ via, port, ...sender }): DirectedProxy => ({
      ...sender,
      to,
      listen: onLoopback(to, via),
      upstream: `${ips.get(to)}:${portsOf(adapter, to)[port]}`,
    })),
  );
  const betweenNodes = nodes.flatMap((node) =>
    proxiesTo(ips, node, portsOf(adapter, node).peer, network.subnet),
  );
  const toFakePeers = betweenNodes
    .filter(({ from }) => from === alone)
    .map((link) => ({ ...link, upstream: onLoopback(link.to, 'peers') }));
  const dialler = alone === undefined ? infrastructure.dialler(router) : undefined;
  const proxy = resources.use(
    await (await infrastructure.proxy(options, `${host}:${first}`, router)).forCluster(),
  );
  const server =
    alone === undefined
      ? await proxy.recording(options, [...fromLab, ...betweenNodes])
      : { toxiproxy: connectToxiproxy(proxy), proxies: [...fromLab, ...toFakePeers] };
  const links = resources.use(await TransparentLinks.create({ network, adapter, alone, servers: [server] }));
  return {
    proxy,
    links,
    failure: Promise.race([links.failure, proxy.failure]),
    namespaces: network.ofNode,
    addressesOf: (node) => addressesOf(adapter, ips, node),
    originOf: (node, via) => `http://${onLoopback(node, via)}`,
    dialOf(node, via) {
      if (dialler === undefined || via !== 'observer') return undefined;
      const address = `${ips.get(node)}:${portsOf(adapter, node).client}`;
      return async () => {
        if (!links.isOpenToObserver(node)) throw new Error(`${node} does not listen`);
        return dialler.dial(address);
      };
    },
    fakePeersOf: () => new Map(toFakePeers.map(({ to, upstream }) => [to, upstream])),
  };
}
