/** Transparent links: Toxiproxy runs in the network of the router, through which the nodes reach each other. */
import { addressesOf, portsOf } from '../../network/transparent/addresses.ts';
import { proxiesTo } from '../../network/transparent/router.ts';
import { TransparentLinks } from '../../network/transparent/transparent-links.ts';
import { runningNodes } from '../supervisor/launch.ts';
import { proxyServersOf } from './docker-links.ts';
import { labMachineOf } from './lab-machine.ts';
import { labProxies } from './ports.ts';
import type { RoutedContainers } from './routed-containers.ts';
import type { DockerTopology, TopologySetting } from './topology.ts';
import { startToxiproxy } from './toxiproxy-container.ts';

export async function transparentTopology(
  setting: TopologySetting,
  network: RoutedContainers,
): Promise<DockerTopology> {
  const { options, system, resources } = setting;
  const { adapter, alone, nodes } = options;
  const { ips, networks, router } = network;
  const running = runningNodes(options);
  const server = await startToxiproxy({ ...setting, networks, router });
  const { servers, ...rest } = await proxyServersOf(
    { ...setting, networks, server, machine: labMachineOf(system, networks) },
    {
      betweenNodes: nodes
        .flatMap((to) => proxiesTo(ips, to, portsOf(adapter, to).peer))
        .filter(({ from }) => running.includes(from)),
      others: running.flatMap((to) => labProxies(networks, to, ips.get(to) ?? '', portsOf(adapter, to))),
    },
  );
  const links = resources.use(await TransparentLinks.create({ network, adapter, alone, servers }));
  return {
    ...rest,
    networks,
    server,
    links,
    failure: Promise.race([network.failure, links.failure]),
    peerBytesSent: network.bytesSent,
    addressesOf: (id) => addressesOf(adapter, ips, id),
    connect: (container, { id }) => container.withNetworkOf(network.holderOf(id)),
  };
}
