/**
 * The networks of nodes on transparent links. Each belongs to a holder, a container that outlives the node's own,
 * and has a veth pair to the router's container. Only the holders and the router need tools and a capability.
 *
 * The engine knows nothing of these links. So the nodes can have any addresses, even those of another cluster, and
 * their packets never pass the host's firewall.
 */
import type { StartedTestContainer } from 'testcontainers';
import type { NodeId } from '../../formats/history/history.ts';
import { LabError, messageOf } from '../../support/lab-error.ts';
import { listenersIn } from '../../network/socket-table.ts';
import { routerRoutes, routerRules, subnetRules } from '../../network/transparent/router.ts';
import type { RoutedNetwork } from '../../network/transparent/transparent-links.ts';
import { runningNodes } from '../supervisor/launch.ts';
import { allFinished, labelsOf } from './engine.ts';
import { prepareRouterImage } from './images/router-image.ts';
import type { LabContainer } from './lab-container.ts';
import { isInVirtualMachine } from './lab-machine.ts';
import { createNetworks, type LabNetworks } from './networks.ts';
import { publishedPorts } from './ports.ts';
import { publishedAddress } from './published-address.ts';
import { startShell, type ShellContainer } from './shell-container.ts';
import { nodeNetworkConfig, type TopologySetting } from './topology.ts';
import { proxyKernelSettings } from './toxiproxy-container.ts';
import { receivedByInterface } from './traffic.ts';

const defaultSubnet = '10.77.0';
const firstHost = 11;
const gateway = `${defaultSubnet}.1`;
/** The addresses that the router uses for its proxies. */
const proxyRange = '198.18.0.0/15';
/** Nodes and their proxies listen without capabilities, on any port. */
const anyPort = { 'net.ipv4.ip_unprivileged_port_start': '0' };

/** Keeps the nodes from the host and from Toxiproxy's API, whichever addresses their packets have. */
const isolationRules = `table ip isolation {
  chain to_router {
    type filter hook input priority 10
    iifname "node*" ct state new ct status & dnat == 0 drop
  }
  chain to_host {
    type filter hook forward priority 10; policy drop
    iifname "node*" oifname "node*" accept
  }
}`;

/** Prints the TCP listeners. The kernel lists them first, and thousands of connections may follow. */
const tcpListenersScript = `for table in /proc/net/tcp*; do
  while read -r line; do
    case $line in sl*) ;; *':0000 0A '*) echo "$line" ;; *) break ;; esac
  done <$table
done`;

/** What a node's network has besides the defaults. */
export interface NodeIdentity {
  readonly staticIp: string | undefined;
  /** The first is the node's host name. */
  readonly hostNames: readonly string[];
  /** Further entries of its hosts file. */
  readonly extraHosts: readonly { readonly host: string; readonly ipAddress: string }[];
}

export interface RoutedContainers extends RoutedNetwork {
  readonly networks: LabNetworks;
  readonly router: StartedTestContainer;
  /** Resolves if the router or a holder exits. */
  readonly failure: Promise<LabError>;
  readonly bytesSent: () => Promise<Map<NodeId, number>>;
  holderOf(node: NodeId): StartedTestContainer;
}

/** Rejects with `LabError('environment')` if a prerequisite is missing. The caller removes the containers. */
export async function startRoutedContainers(
  { engine, options, system }: TopologySetting,
  identities: ReadonlyMap<NodeId, NodeIdentity> = new Map(),
): Promise<RoutedContainers> {
  const { runId, nodes } = options;
  const image = await prepareRouterImage(engine);
  const ips = ipsOf(nodes, identities);
  const networks = await createNetworks(engine, options, {
    isVirtualMachine: isInVirtualMachine(system),
    reserved: [proxyRange, ...ips.values()],
  });
  const { bind } = await publishedAddress();
  const start = (
    name: string,
    configure: (container: LabContainer) => LabContainer,
  ): Promise<ShellContainer> =>
    startShell(engine, image, (container) =>
      configure(container)
        .withName(`raft-lab-${runId}-${name}`)
        .withLabels(labelsOf(runId))
        .withAddedCapabilities('NET_ADMIN'),
    );
  const interfaceOf = (node: NodeId): string => `node${nodes.indexOf(node)}`;
  const hostNamesOf = (node: NodeId): readonly string[] => identities.get(node)?.hostNames ?? [node];
  const hosts = [...ips].flatMap(([node, ipAddress]) =>
    hostNamesOf(node).map((host) => ({ host, ipAddress })),
  );

  const router = await start('router', (container) =>
    container
      .withStaticAddresses([networks.front], 'proxy')
      .withExposedPortsOn(bind, publishedPorts(networks, options))
      .withHostConfig({ Sysctls: { ...proxyKernelSettings, ...anyPort, 'net.ipv4.ip_forward': '1' } }),
  ).catch(unsupported);

  async function startHolder(node: NodeId): Promise<readonly [NodeId, ShellContainer]> {
    const [link, ip] = [interfaceOf(node), ips.get(node)];
    const holder = await start(`${node}-net`, (container) =>
      container
        .withHostname(hostNamesOf(node)[0] ?? node)
        .withExtraHosts([...(identities.get(node)?.extraHosts ?? []), ...hosts])
        .withHostConfig({
          ...nodeNetworkConfig,
          Sysctls: { ...nodeNetworkConfig.Sysctls, ...anyPort },
          // The holder can then name the router's network as that of process 1.
          PidMode: `container:${router.started.getId()}`,
        }),
    );
    await holder.run(
      'ip -batch -',
      `link add eth0 type veth peer name ${link} netns 1
       address add ${ip}/32 dev eth0
       link set eth0 up
       route add default via ${gateway} dev eth0 onlink`,
    );
    await router.run(
      'ip -batch -',
      `address add ${gateway}/32 dev ${link}
       link set ${link} up
       route add ${ip} dev ${link}`,
    );
    return [node, holder];
  }

  const applyRules = async (commands: string): Promise<void> => {
    await router.run('nft -f -', commands);
  };
  await router.run('ip -batch -', routerRoutes).catch(unsupported);
  await applyRules(`${routerRules}\n${isolationRules}`).catch(unsupported);
  await applyRules(subnetRules([...ips.values()])).catch(unsupported);
  const holders = new Map(await allFinished(runningNodes(options).map(startHolder)).catch(unsupported));
  const holderOf = (node: NodeId): ShellContainer => {
    const holder = holders.get(node);
    if (holder === undefined) throw new Error(`${node} has no network`);
    return holder;
  };
  return {
    ips,
    networks,
    router: router.started,
    failure: Promise.race([router, ...holders.values()].map(({ failure }) => failure)),
    holderOf: (node) => holderOf(node).started,
    applyRules,
    listenersOf: async (node) => listenersIn(await holderOf(node).run(tcpListenersScript)),
    async bytesSent() {
      const received = receivedByInterface(await router.run('cat /proc/net/dev'));
      return new Map([...holders.keys()].map((node) => [node, received.get(interfaceOf(node)) ?? 0]));
    },
  };
}

function ipsOf(nodes: readonly NodeId[], identities: ReadonlyMap<NodeId, NodeIdentity>): Map<NodeId, string> {
  const taken = new Set([...identities.values()].map(({ staticIp }) => staticIp));
  const free = nodes.map((_, at) => `${defaultSubnet}.${firstHost + at}`).filter((ip) => !taken.has(ip));
  return new Map(nodes.map((node) => [node, identities.get(node)?.staticIp ?? free.shift() ?? '']));
}

function unsupported(cause: unknown): never {
  throw new LabError(
    'environment',
    `The container engine cannot set up transparent links: ${messageOf(cause).split('\n')[0]}. It must grant containers NET_ADMIN, and its kernel needs veth and nftables with NAT (as root on its machine: modprobe -a veth nft_chain_nat nft_nat nft_ct nft_reject_ipv4).`,
    { cause },
  );
}
