import type { NodeId } from '../../formats/history/history.ts';
import type { DirectedProxy } from '../network/toxics-of.ts';
import type { PortRange } from './ports.ts';

/** All addresses of a process cluster. */
export interface Topology {
  readonly proxyAddress: string;
  /** The address on which each node listens for peers. */
  readonly peerAddresses: ReadonlyMap<NodeId, string>;
  /** The address on which each node listens for clients. */
  readonly clientAddresses: ReadonlyMap<NodeId, string>;
  /** One proxy for each ordered pair of nodes, and one from the clients to each node. */
  readonly proxies: readonly DirectedProxy[];
}

/** Returns the number of ports that a cluster needs: three per node, and one for the proxy's API. */
export function portsNeeded(nodes: number): number {
  return 1 + 3 * nodes;
}

/** The third octet of the addresses at which the clients' proxies listen. The nodes' proxies use 1 to 16. */
const clientsAt = 100;

/**
 * Assigns all addresses. The proxies that lead to one node share a port but have different loopback
 * addresses. So the node can advertise a single `name:port`, and each peer resolves that name to a different
 * proxy.
 * @param ports a range of `portsNeeded` consecutive ports
 * @param isDirect whether nodes and clients connect to the nodes directly, without a proxy
 */
export function createTopology(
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
 * Returns the addresses at which `node` reaches every node: a proxy for each peer, and its own address for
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
