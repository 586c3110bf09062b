/**
 * The ports of all listeners. Each is on an address of its own network, so the numbers can be the same
 * everywhere.
 */
import type { NodeId } from '../../links/links.ts';
import type { DirectedProxy } from '../../links/toxics-of.ts';
import type { Entrance } from '../cluster.ts';
import type { LabNetworks } from './networks.ts';

/** Of Toxiproxy's API, on the front's address only. */
export const adminPort = 8474;
/** `RAFT_LISTEN_PEER` and `RAFT_LISTEN_CLIENT` of every node. */
export const peerPort = 7001;
export const clientPort = 8080;

/** On Toxiproxy's address on a node's network: the way to the node with this index. */
const firstLinkPort = 7001;
/** On Toxiproxy's address on the front, published on the lab's side: the ways to a node. */
const firstPortTo: Readonly<Record<Entrance | 'peers', number>> = {
  clients: 9001,
  observer: 9501,
  peers: 8701,
};
/** There too: for a trial whether Toxiproxy reaches the lab's machine. */
export const trialPort = 8601;

/** The published port that leads to a node; with `peers` to the port at which it hears other nodes. */
export function portOf({ nodes }: LabNetworks, node: NodeId, entrance: Entrance | 'peers'): number {
  return firstPortTo[entrance] + nodes.indexOf(node);
}

export function publishedPorts({ nodes }: LabNetworks): number[] {
  const ofNodes = Object.values(firstPortTo).flatMap((first) => nodes.map((_, index) => first + index));
  return [adminPort, trialPort, ...ofNodes];
}

/** The address at which a node dials another: Toxiproxy's on its network. */
function linkAt({ nodes, ofNode }: LabNetworks, from: NodeId, to: NodeId): string {
  return `${ofNode.get(from)?.subnet.proxy}:${firstLinkPort + nodes.indexOf(to)}`;
}

function peerAddressOf(networks: LabNetworks, node: NodeId): string {
  return `${networks.ofNode.get(node)?.subnet.node}:${peerPort}`;
}

/**
 * The addresses at which one node dials each of them: Toxiproxy for its peers, and its own address for
 * itself.
 */
export function peersOf(networks: LabNetworks, node: NodeId): Map<NodeId, string> {
  const addressOf = (peer: NodeId): string =>
    peer === node ? peerAddressOf(networks, node) : linkAt(networks, node, peer);
  return new Map(networks.nodes.map((peer) => [peer, addressOf(peer)]));
}

/**
 * The proxies of the nodes that run: one from each of them to each other node, and two entrances for each.
 * @param detourOf the address to which a link leads on the lab's machine, if it does not lead to the node. There
 * is another proxy, or the lab plays the node.
 */
export function directedProxies(networks: LabNetworks, detourOf?: (from: NodeId, to: NodeId) => string) {
  const link = (from: NodeId, to: NodeId): DirectedProxy => {
    const listen = linkAt(networks, from, to);
    if (detourOf === undefined) return { from, to, listen, upstream: peerAddressOf(networks, to) };
    // A name that no node can have: faults are put on the links of the other proxy.
    return { from: `${from}:`, to, listen, upstream: detourOf(from, to) };
  };
  return [...networks.ofNode].flatMap(([node, { subnet }]) => [
    ...networks.nodes.filter((to) => to !== node).map((to) => link(node, to)),
    ...(['clients', 'observer'] as const).map((from) => {
      const listen = frontAddressOf(networks, node, from);
      return { from, to: node, listen, upstream: `${subnet.node}:${clientPort}` };
    }),
  ]);
}

/** The lab's own ways to the port at which each node hears the others. */
export function waysIn(networks: LabNetworks): DirectedProxy[] {
  return [...networks.ofNode.keys()].map((to) => {
    const listen = frontAddressOf(networks, to, 'peers');
    return { from: ':', to, listen, upstream: peerAddressOf(networks, to) };
  });
}

/** Toxiproxy's own address behind a published port. */
export function frontAddressOf(networks: LabNetworks, node: NodeId, entrance: Entrance | 'peers'): string {
  return `${networks.front.subnet.proxy}:${portOf(networks, node, entrance)}`;
}
