/**
 * The ports of all listeners. Each is on an address of its own network, so the numbers can be the same
 * everywhere.
 */
import type { Flow } from '../network/links.ts';
import type { NodeId } from '../../formats/history/history.ts';
import type { DirectedProxy } from '../network/toxics-of.ts';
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
/** There too: one port for each pair of nodes, at which captured messages come back from the lab's machine. */
const firstReturnPort = 10_001;

/** The published port that leads to a node; with `peers` to the port at which it hears other nodes. */
export function portOf({ nodes }: LabNetworks, node: NodeId, entrance: Entrance | 'peers'): number {
  return firstPortTo[entrance] + nodes.indexOf(node);
}

/** @param withReturnPorts whether messages are captured on a machine that reaches only published ports */
export function publishedPorts(networks: LabNetworks, withReturnPorts: boolean): number[] {
  const { nodes } = networks;
  const ofNodes = Object.values(firstPortTo).flatMap((first) => nodes.map((_, index) => first + index));
  const ofPairs = withReturnPorts ? pairsOf(networks).map((pair) => returnPortOf(networks, pair)) : [];
  return [adminPort, trialPort, ...ofNodes, ...ofPairs];
}

/** Each node that runs, with each other node. */
export function pairsOf({ nodes, ofNode }: LabNetworks): Flow[] {
  return [...ofNode.keys()].flatMap((from) => nodes.filter((to) => to !== from).map((to) => ({ from, to })));
}

export function returnPortOf({ nodes }: LabNetworks, { from, to }: Flow): number {
  return firstReturnPort + nodes.indexOf(from) * nodes.length + nodes.indexOf(to);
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
 * The proxies that the nodes dial for their peers.
 * @param upstreamOf where each leads; to the peer by default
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

/** The two entrances to the HTTP API of each node that runs. */
export function clientProxies(networks: LabNetworks): DirectedProxy[] {
  return [...networks.ofNode].flatMap(([to, { subnet }]) =>
    (['clients', 'observer'] as const).map((from) => {
      const listen = frontAddressOf(networks, to, from);
      return { from, to, listen, upstream: `${subnet.node}:${clientPort}` };
    }),
  );
}

/** The lab's own ways to the port at which each node hears the others. */
export function waysIn(networks: LabNetworks): DirectedProxy[] {
  return [...networks.ofNode.keys()].map((to) => {
    const listen = frontAddressOf(networks, to, 'peers');
    return { from: ':', to, listen, upstream: peerAddressOf(networks, to) };
  });
}

/** Toxiproxy's own address behind a published port. */
function frontAddressOf(networks: LabNetworks, node: NodeId, entrance: Entrance | 'peers'): string {
  return `${networks.front.subnet.proxy}:${portOf(networks, node, entrance)}`;
}
