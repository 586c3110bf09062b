/** Assigned links: each node has its own network, shared only with Toxiproxy, and dials one port there for each peer. */
import { ToxiproxyLinks } from '../../network/toxiproxy-links.ts';
import { runningNodes } from '../supervisor/launch.ts';
import { proxyServersOf } from './docker-links.ts';
import { isInVirtualMachine, labMachineOf } from './lab-machine.ts';
import { createNetworks } from './networks.ts';
import { assignedProxies, clientPort, peerPort, peersOf } from './ports.ts';
import { nodeNetworkConfig, type DockerTopology, type TopologySetting } from './topology.ts';
import { startToxiproxy } from './toxiproxy-container.ts';
import { readTraffic } from './traffic.ts';

export async function assignedTopology(setting: TopologySetting): Promise<DockerTopology> {
  const { engine, options, system } = setting;
  const networks = await createNetworks(engine, options, {
    isVirtualMachine: isInVirtualMachine(system),
    bridged: runningNodes(options),
  });
  const server = await startToxiproxy({ ...setting, networks });
  const { servers, capturedBytes, ...rest } = await proxyServersOf(
    { ...setting, networks, server, machine: labMachineOf(system, networks) },
    assignedProxies(networks, options.adapter !== undefined),
  );
  return {
    ...rest,
    networks,
    server,
    links: await ToxiproxyLinks.create(...servers),
    // The counters of a virtual machine's interfaces cannot be read from outside it.
    peerBytesSent:
      (networks.isRouted ? undefined : capturedBytes) ?? (() => readTraffic(server.pid(), networks.ofNode)),
    addressesOf: (id) => ({
      peers: peersOf(networks, id),
      listenPeer: `0.0.0.0:${peerPort}`,
      listenClient: `0.0.0.0:${clientPort}`,
      extraPorts: {},
    }),
    connect(container, { id, hosts = [] }) {
      const network = networks.ofNode.get(id);
      if (network === undefined) throw new Error(`${id} has no network`);
      return container
        .withStaticAddresses([network], 'node')
        // Toxiproxy serves every advertised address, including the node's own.
        .withExtraHosts(hosts.map(([host]) => ({ host, ipAddress: network.subnet.proxy })))
        .withHostConfig(nodeNetworkConfig);
    },
  };
}
