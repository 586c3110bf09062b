/**
 * The port numbers of the nodes and of Toxiproxy in a container cluster. Every network has its own IP
 * addresses, so all runs and nodes can use the same port numbers.
 */
import type { Flow } from '../../network/links.ts';
import type { NodeId } from '../../formats/history/history.ts';
import type { DirectedProxy } from '../../network/toxics-of.ts';
import type { ClusterOptions } from '../../cluster/cluster.ts';
import type { NodePorts } from '../../network/transparent/addresses.ts';
import { runningNodes, usesRpc } from '../supervisor/launch.ts';
import type { LabNetworks } from './networks.ts';
import type { LabAccess } from '../supervisor/member.ts';

/**
 * The port of Toxiproxy's API. The API listens only on the network between the lab and Toxiproxy (the front
 * network), which nodes cannot reach.
 */
export const adminPort = 8474;
/** The ports in every node's `RAFT_LISTEN_PEER` and `RAFT_LISTEN_CLIENT`. */
export const peerPort = 7001;
export const clientPort = 8080;

/** On each node's network, Toxiproxy forwards port `firstLinkPort + i` to the node with index i. */
const firstLinkPort = 7001;
/**
 * The ports through which the lab reaches the nodes. For each kind of access, Toxiproxy forwards
 * port `firstPortTo[kind] + i` to the node with index i.
 */
const firstPortTo: Readonly<Record<LabAccess, number>> = {
  clients: 9001,
  observer: 9501,
  peers: 8701,
  'client-peers': 8801,
};
/** The Toxiproxy port that is used to test whether Toxiproxy can connect to the lab's machine. */
export const probePort = 8601;
/**
 * The first of the return ports, one per directed pair of nodes. After the lab has captured a message, it
 * sends the message back to Toxiproxy on the pair's return port.
 */
const firstReturnPort = 10_001;

/** Returns the port that leads to a node's client port or, with `peers`, to its peer port. */
export function portOf({ nodes }: LabNetworks, node: NodeId, via: LabAccess): number {
  return firstPortTo[via] + nodes.indexOf(node);
}

/**
 * Returns the Toxiproxy ports to publish on this machine. If the lab can connect to the container's own address,
 * there are none. That keeps the API private, and saves a hop through the engine's proxy.
 */
export function publishedPorts(networks: LabNetworks, options: ClusterOptions): number[] {
  const { nodes, isRouted } = networks;
  if (isRouted) return [];
  const ofNodes = Object.values(firstPortTo).flatMap((first) => nodes.map((_, index) => first + index));
  const captured = usesRpc(options) ? pairsOf(runningNodes(options), nodes) : [];
  const ofPairs = captured.map((pair) => returnPortOf(networks, pair));
  return [adminPort, probePort, ...ofNodes, ...ofPairs];
}

function pairsOf(senders: readonly NodeId[], nodes: readonly NodeId[]): Flow[] {
  return senders.flatMap((from) => nodes.filter((to) => to !== from).map((to) => ({ from, to })));
}

export function returnPortOf({ nodes }: LabNetworks, { from, to }: Flow): number {
  return firstReturnPort + nodes.indexOf(from) * nodes.length + nodes.indexOf(to);
}

/** Returns the address that `from` dials to reach `to`: a Toxiproxy port on the network of `from`. */
function linkAt({ nodes, ofNode }: LabNetworks, from: NodeId, to: NodeId): string {
  return `${ofNode.get(from)?.subnet.proxy}:${firstLinkPort + nodes.indexOf(to)}`;
}

function peerAddressOf(networks: LabNetworks, node: NodeId): string {
  return `${networks.ofNode.get(node)?.subnet.node}:${peerPort}`;
}

/**
 * Returns the addresses at which `node` reaches every node: a Toxiproxy port for each peer, and its own
 * address for itself.
 */
export function peersOf(networks: LabNetworks, node: NodeId): Map<NodeId, string> {
  const addressOf = (peer: NodeId): string =>
    peer === node ? peerAddressOf(networks, node) : linkAt(networks, node, peer);
  return new Map(networks.nodes.map((peer) => [peer, addressOf(peer)]));
}

/** Toxiproxy's proxies, if no messages are captured and no peers are fake. */
export interface DirectProxies {
  /** From each real node to the peer port of each other node. */
  readonly betweenNodes: readonly DirectedProxy[];
  readonly others: readonly DirectedProxy[];
}

/** @param sharesPeerPort whether the node itself and the clients may also dial a node's peer port */
export function assignedProxies(networks: LabNetworks, sharesPeerPort: boolean): DirectProxies {
  const { nodes, ofNode } = networks;
  const link = ({ from, to }: Flow): DirectedProxy => ({
    from,
    to,
    listen: linkAt(networks, from, to),
    upstream: peerAddressOf(networks, to),
  });
  return {
    betweenNodes: pairsOf([...ofNode.keys()], nodes).map(link),
    others: [...ofNode].flatMap(([to, { subnet }]) => [
      ...labProxies(networks, to, subnet.node, { client: clientPort, peer: peerPort }).filter(
        ({ extraPort }) => sharesPeerPort || extraPort === undefined,
      ),
      ...(sharesPeerPort ? [link({ from: to, to })] : []),
    ]),
  };
}

/**
 * Returns the proxy that forwards a link's captured messages from the lab's machine to their destination. Faults
 * that delay or drop requests are injected in this proxy.
 */
export function returnProxyOf(networks: LabNetworks, direct: DirectedProxy): DirectedProxy {
  const listen = `${networks.front.subnet.proxy}:${returnPortOf(networks, direct)}`;
  return { ...direct, hop: 'after-capture', listen };
}

/** Returns the proxies through which the lab reaches a real node. Injected faults affect only those of `clients`. */
export function labProxies(networks: LabNetworks, to: NodeId, ip: string, ports: NodePorts): DirectedProxy[] {
  const listenOf = (via: LabAccess): string => `${networks.front.subnet.proxy}:${portOf(networks, to, via)}`;
  return [
    { from: 'clients', to, listen: listenOf('clients'), upstream: `${ip}:${ports.client}` },
    { from: 'observer', to, listen: listenOf('observer'), upstream: `${ip}:${ports.client}` },
    {
      from: 'clients',
      to,
      extraPort: 'peer',
      listen: listenOf('client-peers'),
      upstream: `${ip}:${ports.peer}`,
    },
    { from: ':', to, listen: listenOf('peers'), upstream: `${ip}:${ports.peer}` },
  ];
}
