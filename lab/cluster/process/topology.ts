import type { NodeId } from '../../formats/history/history.ts';
import type { DirectedProxy } from '../network/toxics-of.ts';
import type { PortRange } from './ports.ts';

/** The addresses of a cluster of processes. Pure. */
export interface Topology {
  readonly proxyAddress: string;
  /** Each node's own address for its peers. */
  readonly peerAddresses: ReadonlyMap<NodeId, string>;
  /** Each node's own address for clients. */
  readonly clientAddresses: ReadonlyMap<NodeId, string>;
  /** One for each ordered pair of nodes, and one from `clients` to each node. */
  readonly proxies: readonly DirectedProxy[];
}

/** Ports that `nodes` nodes take: three each, and one for the links' proxy itself. */
export function portsNeeded(nodes: number): number {
  return 1 + 3 * nodes;
}

/** The place of `clients` among the nodes, which are sixteen at most. */
const clientsAt = 100;

/**
 * All links to a node have the same port, each at an address of its own on loopback: so a node can tell others the
 * port at which it is reached, and each of them looks its name up for itself.
 * @param ports `portsNeeded` consecutive ones.
 * @param isDirect whether nodes and clients dial the nodes themselves, and no proxy between them
 */
export function layOut(
  nodes: readonly NodeId[],
  ports: Pick<PortRange, 'host' | 'first'>,
  { isDirect = false } = {},
): Topology {
  let next = ports.first;
  const takeAddress = () => `${ports.host}:${next++}`;
  const proxyAddress = takeAddress();
  const peerAddresses = new Map(nodes.map((node) => [node, takeAddress()]));
  const clientAddresses = new Map(nodes.map((node) => [node, takeAddress()]));
  const proxies = nodes.flatMap((to, toAt) => {
    const port = next++;
    const link = (from: string, fromAt: number, upstreams: ReadonlyMap<NodeId, string>): DirectedProxy => ({
      from,
      to,
      listen: `127.0.${fromAt}.${toAt + 1}:${port}`,
      upstream: upstreams.get(to) ?? '',
    });
    const fromPeers = nodes.flatMap((from, at) => (from === to ? [] : [link(from, at + 1, peerAddresses)]));
    return [link('clients', clientsAt, clientAddresses), ...fromPeers];
  });
  return { proxyAddress, peerAddresses, clientAddresses, proxies: isDirect ? [] : proxies };
}

/**
 * The addresses at which one node dials each of them: the near end of its link, and its own address for
 * itself.
 */
export function peersOf(node: NodeId, { peerAddresses, proxies }: Topology): Map<NodeId, string> {
  return new Map(
    [...peerAddresses].map(([peer, ownAddress]) => {
      const link = proxies.find(({ from, to }) => from === node && to === peer);
      return [peer, link?.listen ?? ownAddress];
    }),
  );
}
