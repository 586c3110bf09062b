import type { NodeId } from '../../formats/history/history.ts';
import { hasLinuxFacilities } from '../../support/linux-facilities.ts';
import type { Adapter, ExtraPort } from '../adapters/adapter.ts';
import type { DirectedProxy } from '../network/toxics-of.ts';
import { namesIn } from '../supervisor/launch.ts';
import type { PortRange } from './ports.ts';

type Addresses = ReadonlyMap<NodeId, string>;

/** All addresses of a process cluster. */
export interface Topology {
  readonly proxyAddress: string;
  /** The address on which each node listens for peers. */
  readonly peerAddresses: Addresses;
  /** The address on which each node listens for clients. */
  readonly clientAddresses: Addresses;
  /** For each of the adapter's extra ports, the address on which each node listens. */
  readonly extraAddresses: ReadonlyMap<string, Addresses>;
  /** One proxy for each port and ordered pair of nodes, and one from the clients to each node. */
  readonly proxies: readonly DirectedProxy[];
}

interface TopologyOptions {
  /** Whether nodes and clients connect to the nodes directly, without a proxy. */
  readonly isDirect?: boolean;
  /** With an adapter, nodes dial advertised names, so each node also gets a proxy that leads to itself. */
  readonly adapter?: Pick<Adapter, 'extraPorts'> | undefined;
}

/**
 * Returns the number of ports that a cluster needs: one for the proxy's API, three per node, and two more per
 * node for each extra port. Where 127.0.0.1 is the only loopback address, each link needs its own port.
 */
export function portsNeeded(nodes: number, extraPorts = 0): number {
  return 1 + (hasLinuxFacilities() ? 3 + 2 * extraPorts : 2 + nodes) * nodes;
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
  { isDirect = false, adapter }: TopologyOptions = {},
): Topology {
  let next = ports.first;
  const takeAddresses = () => new Map(nodes.map((node) => [node, `${ports.host}:${next++}`]));
  /** Takes one port per node, and returns the proxies that lead to `upstreams` and to `forClients`. */
  const takeProxies = (upstreams: Addresses, forClients?: Addresses): DirectedProxy[] =>
    nodes.flatMap((to, toAt) => {
      const sharedPort = hasLinuxFacilities() ? next++ : undefined;
      const link = (from: string, host: string, upstream = upstreams.get(to) ?? ''): DirectedProxy => ({
        from,
        to,
        upstream,
        listen: sharedPort === undefined ? `${ports.host}:${next++}` : `${host}:${sharedPort}`,
      });
      const hostAt = (fromAt: number): string => `127.0.${fromAt}.${toAt + 1}`;
      return [
        ...(forClients === undefined ? [] : [link('clients', hostAt(clientsAt), forClients.get(to))]),
        ...nodes.flatMap((from, at) => (from === to ? [] : [link(from, hostAt(at + 1))])),
        // A node's own name resolves to the host on which it listens, so that it can also bind to that name.
        ...(adapter === undefined ? [] : [link(to, ports.host)]),
      ];
    });
  const proxyAddress = `${ports.host}:${next++}`;
  const peerAddresses = takeAddresses();
  const clientAddresses = takeAddresses();
  const proxies = takeProxies(peerAddresses, clientAddresses);
  const extraAddresses = new Map<string, Addresses>();
  for (const extraPort of adapter?.extraPorts ?? []) {
    const addresses = takeAddresses();
    extraAddresses.set(extraPort, addresses);
    proxies.push(...takeProxies(addresses).map((proxy) => ({ ...proxy, extraPort })));
  }
  return { proxyAddress, peerAddresses, clientAddresses, extraAddresses, proxies: isDirect ? [] : proxies };
}

/**
 * Returns the addresses at which `node` reaches every node: a proxy for each peer, and its own address for
 * itself.
 * @param extraPort the port to reach, if not the peer port
 */
export function peersOf(node: NodeId, topology: Topology, extraPort?: string): Map<NodeId, string> {
  const { peerAddresses, extraAddresses, proxies } = topology;
  const links = proxies.filter(
    (link) => link.from === node && link.to !== node && link.extraPort === extraPort,
  );
  const addresses = extraPort === undefined ? peerAddresses : (extraAddresses.get(extraPort) ?? []);
  return new Map(
    [...addresses].map(([peer, own]) => [peer, links.find(({ to }) => to === peer)?.listen ?? own]),
  );
}

export function extraPortsOf(node: NodeId, topology: Topology): Record<string, ExtraPort> {
  return Object.fromEntries(
    [...topology.extraAddresses].map(([name, addresses]) => {
      const names = namesIn([...addresses.keys()], (from) => peersOf(from, topology, name));
      return [name, { listen: addresses.get(node) ?? '', names }];
    }),
  );
}
