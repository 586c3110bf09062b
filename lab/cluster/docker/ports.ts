/**
 * The ports of all listeners. Every network has its own addresses, so all runs and nodes can use the same
 * port numbers.
 */
import type { Flow } from '../network/links.ts';
import type { NodeId } from '../../formats/history/history.ts';
import type { DirectedProxy } from '../network/toxics-of.ts';
import type { AccessPath } from '../cluster.ts';
import type { LabNetworks } from './networks.ts';

/** The port of Toxiproxy's API. It listens only on the front network. */
export const adminPort = 8474;
/** `RAFT_LISTEN_PEER` and `RAFT_LISTEN_CLIENT` of every node. */
export const peerPort = 7001;
export const clientPort = 8080;

/** On a node's network, Toxiproxy forwards this port plus i to the node with index i. */
const firstLinkPort = 7001;
/**
 * On the front network, Toxiproxy forwards each of these ports plus i to the node with index i. They are
 * published.
 */
const firstPortTo: Readonly<Record<AccessPath | 'peers', number>> = {
  clients: 9001,
  observer: 9501,
  peers: 8701,
};
/** A port on the front network for probing whether Toxiproxy can reach the lab's machine. */
export const probePort = 8601;
/**
 * The first of the front network's ports on which captured messages return from the lab's machine, one per
 * pair of nodes.
 */
const firstReturnPort = 10_001;

/** Returns the published port that leads to a node's client port or, with `peers`, to its peer port. */
export function portOf({ nodes }: LabNetworks, node: NodeId, via: AccessPath | 'peers'): number {
  return firstPortTo[via] + nodes.indexOf(node);
}

/** @param withReturnPorts whether messages are captured on a machine that reaches only published ports */
export function publishedPorts(networks: LabNetworks, withReturnPorts: boolean): number[] {
  const { nodes } = networks;
  const ofNodes = Object.values(firstPortTo).flatMap((first) => nodes.map((_, index) => first + index));
  const ofPairs = withReturnPorts ? pairsOf(networks).map((pair) => returnPortOf(networks, pair)) : [];
  return [adminPort, probePort, ...ofNodes, ...ofPairs];
}

/** Returns a directed pair from each real node to every other node. */
export function pairsOf({ nodes, ofNode }: LabNetworks): Flow[] {
  return [...ofNode.keys()].flatMap((from) => nodes.filter((to) => to !== from).map((to) => ({ from, to })));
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
 * Returns a node's address for every node: a Toxiproxy port for each peer, and its own address for itself.
 */
export function peersOf(networks: LabNetworks, node: NodeId): Map<NodeId, string> {
  const addressOf = (peer: NodeId): string =>
    peer === node ? peerAddressOf(networks, node) : linkAt(networks, node, peer);
  return new Map(networks.nodes.map((peer) => [peer, addressOf(peer)]));
}

/**
 * Returns the proxies that the nodes dial to reach their peers.
 * @param upstreamOf returns the address to which a proxy forwards; by default, that of the peer
 */
export function peerProxies(
  networks: LabNetworks,
  upstreamOf = ({ to }: Flow): string => peerAddressOf(networks, to),
): DirectedProxy[] {
  return pairsOf(networks).map((pair) => ({
    ...pair,
    listen: linkAt(networks, pair.from, pair.to),
    upstream: upstreamOf(pair),
  }));
}

/** The proxies that lead from the lab's machine back to the nodes. Each delays or drops the requests of one pair. */
export function returnProxies(networks: LabNetworks): DirectedProxy[] {
  return pairsOf(networks).map((pair) => ({
    ...pair,
    hop: 'after-capture',
    listen: `${networks.front.subnet.proxy}:${returnPortOf(networks, pair)}`,
    upstream: peerAddressOf(networks, pair.to),
  }));
}

/** Returns the `clients` and `observer` proxies to each real node's HTTP API. */
export function clientProxies(networks: LabNetworks): DirectedProxy[] {
  return [...networks.ofNode].flatMap(([to, { subnet }]) =>
    (['clients', 'observer'] as const).map((from) => {
      const listen = frontAddressOf(networks, to, from);
      return { from, to, listen, upstream: `${subnet.node}:${clientPort}` };
    }),
  );
}

/** Returns the proxies through which the lab reaches each real node's peer port. */
export function peerPortProxies(networks: LabNetworks): DirectedProxy[] {
  return [...networks.ofNode.keys()].map((to) => {
    const listen = frontAddressOf(networks, to, 'peers');
    return { from: ':', to, listen, upstream: peerAddressOf(networks, to) };
  });
}

/** Returns Toxiproxy's container address behind a published port. */
function frontAddressOf(networks: LabNetworks, node: NodeId, via: AccessPath | 'peers'): string {
  return `${networks.front.subnet.proxy}:${portOf(networks, node, via)}`;
}
