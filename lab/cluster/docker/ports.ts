/**
 * The port numbers of the nodes and of Toxiproxy in a container cluster. Every network has its own IP
 * addresses, so all runs and nodes can use the same port numbers.
 */
import type { Flow } from '../network/links.ts';
import type { NodeId } from '../../formats/history/history.ts';
import type { DirectedProxy } from '../network/toxics-of.ts';
import type { Adapter, ExtraPort } from '../adapters/adapter.ts';
import type { AccessPath } from '../cluster.ts';
import type { LabNetworks } from './networks.ts';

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
/** Each of an adapter's extra ports moves `peerPort` and `firstLinkPort` up by this much. */
const extraPortStep = 100;
/**
 * The ports through which the lab reaches the nodes. For each kind of access, Toxiproxy forwards
 * port `firstPortTo[kind] + i` to the node with index i.
 */
const firstPortTo: Readonly<Record<AccessPath | 'peers', number>> = {
  clients: 9001,
  observer: 9501,
  peers: 8701,
};
/** The Toxiproxy port that is used to test whether Toxiproxy can connect to the lab's machine. */
export const probePort = 8601;
/**
 * The first of the return ports, one per directed pair of nodes. After the lab has captured a message, it
 * sends the message back to Toxiproxy on the pair's return port.
 */
const firstReturnPort = 10_001;

/** Returns the port that leads to a node's client port or, with `peers`, to its peer port. */
export function portOf({ nodes }: LabNetworks, node: NodeId, via: AccessPath | 'peers'): number {
  return firstPortTo[via] + nodes.indexOf(node);
}

/**
 * Returns the Toxiproxy ports to publish on this machine. If the lab can connect to the container's own address,
 * there are none. That keeps the API private, and saves a hop through the engine's proxy.
 * @param withReturnPorts whether to include the ports on which captured messages return to Toxiproxy
 */
export function publishedPorts(networks: LabNetworks, withReturnPorts: boolean): number[] {
  const { nodes, isRouted } = networks;
  if (isRouted) return [];
  const ofNodes = Object.values(firstPortTo).flatMap((first) => nodes.map((_, index) => first + index));
  const ofPairs = withReturnPorts ? pairsOf(networks).map((pair) => returnPortOf(networks, pair)) : [];
  return [adminPort, probePort, ...ofNodes, ...ofPairs];
}

/** Returns every directed pair of nodes whose sender is a real node, not a fake peer. */
export function pairsOf({ nodes, ofNode }: LabNetworks): Flow[] {
  return [...ofNode.keys()].flatMap((from) => nodes.filter((to) => to !== from).map((to) => ({ from, to })));
}

export function returnPortOf({ nodes }: LabNetworks, { from, to }: Flow): number {
  return firstReturnPort + nodes.indexOf(from) * nodes.length + nodes.indexOf(to);
}

/** Returns the address that `from` dials to reach `to`: a Toxiproxy port on the network of `from`. */
function linkAt({ nodes, ofNode }: LabNetworks, from: NodeId, to: NodeId, offset = 0): string {
  return `${ofNode.get(from)?.subnet.proxy}:${firstLinkPort + offset + nodes.indexOf(to)}`;
}

function peerAddressOf(networks: LabNetworks, node: NodeId, offset = 0): string {
  return `${networks.ofNode.get(node)?.subnet.node}:${peerPort + offset}`;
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

/**
 * Returns the proxies that the nodes dial to reach their peers.
 * @param upstreamOf returns the address to which a proxy forwards; by default, the peer's own address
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

export function extraPortsOf(
  { nodes }: LabNetworks,
  names: readonly string[] = [],
): Record<string, ExtraPort> {
  return Object.fromEntries(
    names.map((name, at) => {
      const offset = (at + 1) * extraPortStep;
      const advertised = new Map(
        nodes.map((node, index) => [node, `${node}:${firstLinkPort + offset + index}`]),
      );
      return [name, { listen: `0.0.0.0:${peerPort + offset}`, names: advertised }];
    }),
  );
}

/** Returns the proxies that only nodes with an adapter need: to the node itself, and to the extra ports. */
export function adapterProxies(networks: LabNetworks, { extraPorts = [] }: Adapter): DirectedProxy[] {
  const running = [...networks.ofNode.keys()];
  const link = (from: NodeId, to: NodeId, offset: number): DirectedProxy => ({
    from,
    to,
    listen: linkAt(networks, from, to, offset),
    upstream: peerAddressOf(networks, to, offset),
  });
  return running.flatMap((from) => [
    link(from, from, 0),
    ...extraPorts.flatMap((extraPort, at) =>
      running.map((to) => ({ ...link(from, to, (at + 1) * extraPortStep), extraPort })),
    ),
  ]);
}

/**
 * Returns the proxies that forward captured messages from the lab's machine to their destination nodes. Each
 * directed pair of nodes has one such proxy. Faults that delay or drop requests are injected in these
 * proxies.
 */
export function returnProxies(networks: LabNetworks): DirectedProxy[] {
  return pairsOf(networks).map((pair) => ({
    ...pair,
    hop: 'after-capture',
    listen: `${networks.front.subnet.proxy}:${returnPortOf(networks, pair)}`,
    upstream: peerAddressOf(networks, pair.to),
  }));
}

/**
 * Returns two proxies to each real node's HTTP API. Injected faults affect the `clients` proxy, but never the
 * `observer` proxy.
 */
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

/** Returns the address at which Toxiproxy listens for the lab's requests to `node`. */
function frontAddressOf(networks: LabNetworks, node: NodeId, via: AccessPath | 'peers'): string {
  return `${networks.front.subnet.proxy}:${portOf(networks, node, via)}`;
}
