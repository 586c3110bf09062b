import type { NodeId } from '../../formats/history/history.ts';
import { hasLinuxFacilities } from '../../support/linux-facilities.ts';
import type { DirectedProxy } from '../../network/toxics-of.ts';
import type { PortRange } from './ports.ts';
import type { LabAccess } from '../supervisor/member.ts';

type Addresses = ReadonlyMap<NodeId, string>;

/** All addresses of a process cluster with assigned links. */
export interface ProcessTopology {
  readonly proxyAddress: string;
  /** The address on which each node listens for peers. */
  readonly peerAddresses: Addresses;
  /** The address on which each node listens for clients. */
  readonly clientAddresses: Addresses;
  /** One proxy for each ordered pair of nodes, and one from the clients to each node. */
  readonly proxies: readonly DirectedProxy[];
}

interface TopologyOptions {
  /** Whether nodes and clients connect to the nodes directly, without a proxy. */
  readonly isDirect?: boolean;
  /** Whether the node itself and the clients may also dial a node's peer port, and so need proxies to it. */
  readonly sharesPeerPort?: boolean;
}

/**
 * Returns the number of ports that a cluster needs: one for the proxy's API, and three per node.
 * Where 127.0.0.1 is the only loopback address, each link needs its own port.
 */
export function portsNeeded(nodes: number): number {
  return 1 + (hasLinuxFacilities() ? 3 : 2 + nodes) * nodes;
}

/** The third octet of the addresses at which the clients' proxies listen. The nodes' proxies use 1 to 16. */
const clientsAt = 100;

/**
 * Assigns all addresses. The proxies that lead to one node share a port but have different loopback
 * addresses. So the node can advertise a single `name:port`, and each peer resolves that name to a different
 * proxy. Only adapters depend on that, and only Linux has these addresses. Elsewhere each proxy has its own port.
 * @param ports a range of `portsNeeded` consecutive ports
 */
export function createTopology(
  nodes: readonly NodeId[],
  ports: Pick<PortRange, 'host' | 'first'>,
  { isDirect = false, sharesPeerPort = false }: TopologyOptions = {},
): ProcessTopology {
  let next = ports.first;
  const takeAddresses = () => new Map(nodes.map((node) => [node, `${ports.host}:${next++}`]));
  const proxyAddress = `${ports.host}:${next++}`;
  const peerAddresses = takeAddresses();
  const clientAddresses = takeAddresses();
  const proxies = nodes.flatMap((to, toAt) => {
    const sharedPort = hasLinuxFacilities() ? next++ : undefined;
    const link = (from: string, host: string, upstreams = peerAddresses): DirectedProxy => ({
      from,
      to,
      upstream: addressIn(upstreams, to),
      listen: sharedPort === undefined ? `${ports.host}:${next++}` : `${host}:${sharedPort}`,
    });
    const hostAt = (fromAt: number): string => `127.0.${fromAt}.${toAt + 1}`;
    return [
      link('clients', hostAt(clientsAt), clientAddresses),
      ...nodes.flatMap((from, at) => (from === to ? [] : [link(from, hostAt(at + 1))])),
      ...(sharesPeerPort
        ? [link(to, ports.host), { ...link('clients', hostAt(clientsAt + 1)), extraPort: 'peer' }]
        : []),
    ];
  });
  return { proxyAddress, peerAddresses, clientAddresses, proxies: isDirect ? [] : proxies };
}

/**
 * Returns the addresses at which `node` reaches every node: a proxy for each peer, and its own address for
 * itself.
 */
export function peersOf(node: NodeId, { peerAddresses, proxies }: ProcessTopology): Map<NodeId, string> {
  const links = proxies.filter((link) => link.from === node && link.to !== node);
  return new Map(
    [...peerAddresses].map(([peer, own]) => [peer, links.find(({ to }) => to === peer)?.listen ?? own]),
  );
}

export function addressFromLab(
  node: NodeId,
  via: LabAccess,
  { proxies, clientAddresses, peerAddresses }: ProcessTopology,
): string {
  const own = addressIn(via === 'clients' || via === 'observer' ? clientAddresses : peerAddresses, node);
  if (via === 'observer' || via === 'peers') return own;
  return proxies.find(({ from, upstream }) => from === 'clients' && upstream === own)?.listen ?? own;
}

export function addressIn(addresses: Addresses, node: NodeId): string {
  const address = addresses.get(node);
  if (address !== undefined) return address;
  throw new Error(`there is no ${node} in this cluster, only ${[...addresses.keys()].join(', ')}`);
}
