/** The links between containers: through Toxiproxy alone, or from there on by way of the lab's machine. */
import { once } from 'node:events';
import { connect, createServer } from 'node:net';
import { ProxyProcess } from '../../links/built-in/proxy-process.ts';
import type { NodeId } from '../../links/links.ts';
import { ToxiproxyLinks } from '../../links/toxiproxy-links.ts';
import type { ClusterOptions } from '../cluster.ts';
import { speaksRpc } from '../launch.ts';
import { reservePorts } from '../process/ports.ts';
import { processGroupOf } from '../process/process-group.ts';
import type { Watchdog } from '../watchdog/watchdog.ts';
import type { LabNetworks } from './networks.ts';
import { directedProxies, frontAddressOf, portOf, trialPort, waysIn } from './ports.ts';
import type { StartedToxiproxy } from './toxiproxy-container.ts';

/** A connection within one machine takes a millisecond. A firewall lets none through. */
const reachedWithinMs = 2_000;

interface LinkSetting {
  readonly options: ClusterOptions;
  readonly networks: LabNetworks;
  readonly server: StartedToxiproxy;
  readonly watchdog: Watchdog;
  /** Disposed of when the cluster is. */
  readonly resources: AsyncDisposableStack;
}

interface DockerLinks {
  readonly links: ToxiproxyLinks;
  /** The addresses on this machine, behind the proxies, at which the lab plays the peers of a node. */
  readonly playedPeers?: ReadonlyMap<NodeId, string>;
}

export async function createLinks(setting: LinkSetting): Promise<DockerLinks> {
  const { options, networks, server } = setting;
  if (options.alone !== undefined) return linksToPlayedPeers(setting);
  const links = speaksRpc(options) ? await heardLinks(setting) : undefined;
  if (links !== undefined) return { links };
  // An adapter may ask a node at the port at which it hears the others.
  const proxies = [...directedProxies(networks), ...(options.adapter === undefined ? [] : waysIn(networks))];
  return { links: await ToxiproxyLinks.create({ toxiproxy: server.toxiproxy, proxies }) };
}

async function linksToPlayedPeers(setting: LinkSetting): Promise<DockerLinks> {
  const { options, networks, server, resources } = setting;
  const { nodes, alone } = options;
  const { host, name } = labMachine(networks);
  const { first } = resources.use(await reservePorts(nodes.length));
  const portAt = (peer: NodeId): number => first + nodes.indexOf(peer);
  const proxies = [...directedProxies(networks, (_, peer) => `${name}:${portAt(peer)}`), ...waysIn(networks)];
  const peers = nodes.filter((node) => node !== alone);
  return {
    links: await ToxiproxyLinks.create({ toxiproxy: server.toxiproxy, proxies }),
    playedPeers: new Map(peers.map((peer) => [peer, `${host}:${portAt(peer)}`])),
  };
}

/**
 * Links from Toxiproxy to the built-in proxy, which reads the messages, and back. Toxiproxy cannot read them.
 * The detour costs a good part of a cluster's throughput. Undefined if containers do not reach the lab's
 * machine, because the engine is elsewhere or a firewall is between them.
 */
async function heardLinks(setting: LinkSetting): Promise<ToxiproxyLinks | undefined> {
  const { options, networks, server, watchdog, resources } = setting;
  const { nodes, runId } = options;
  const { host, name, isNeighbour } = labMachine(networks);
  const pairs = nodes.flatMap((from) => nodes.filter((to) => to !== from).map((to) => ({ from, to })));
  const { first } = resources.use(await reservePorts(pairs.length));
  if (!(await isReached(setting, first))) return undefined;

  const proxy = resources.use(await ProxyProcess.start('127.0.0.1:0', { RAFT_LAB_RUN: runId }));
  watchdog.guard({ kind: 'process-group', ...processGroupOf(proxy.pid) });
  const wayBackTo = (node: NodeId): string =>
    isNeighbour
      ? frontAddressOf(networks, node, 'peers')
      : new URL(server.urlOf(portOf(networks, node, 'peers'))).host;
  const between = pairs.map((pair, at) => ({
    ...pair,
    listen: `${host}:${first + at}`,
    upstream: wayBackTo(pair.to),
  }));
  const detourOf = (from: NodeId, to: NodeId): string =>
    `${name}:${first + pairs.findIndex((pair) => pair.from === from && pair.to === to)}`;
  const proxies = [...directedProxies(networks, detourOf), ...waysIn(networks)];
  return ToxiproxyLinks.create(
    { toxiproxy: server.toxiproxy, proxies },
    await proxy.recording(options, between),
  );
}

/** Whether a connection from Toxiproxy comes through to this port of the lab's machine. */
async function isReached(setting: LinkSetting, port: number): Promise<boolean> {
  const { networks } = setting;
  const { toxiproxy, urlOf } = setting.server;
  const { host, name } = labMachine(networks);
  const server = createServer((socket) => socket.destroy());
  const signal = AbortSignal.timeout(reachedWithinMs);
  try {
    server.listen(port, host);
    await once(server, 'listening');
    await toxiproxy.createProxy({
      name: 'trial',
      listen: `${networks.front.subnet.proxy}:${trialPort}`,
      upstream: `${name}:${port}`,
      enabled: true,
    });
    const entrance = new URL(urlOf(trialPort));
    const socket = connect(Number(entrance.port), entrance.hostname).on('error', () => undefined);
    await once(server, 'connection', { signal }).finally(() => socket.destroy());
    return true;
  } catch {
    return false;
  } finally {
    server.close();
  }
}

interface LabMachine {
  /** The address at which the lab listens for connections from Toxiproxy. */
  readonly host: string;
  /** Toxiproxy's name for this address. */
  readonly name: string;
  /** Whether the lab in its turn reaches Toxiproxy's own addresses, and not only its published ports. */
  readonly isNeighbour: boolean;
}

/**
 * On Linux this machine is a neighbour on the bridge of the front network. Elsewhere the engine runs in a virtual
 * machine, which knows the lab's machine by a name.
 */
function labMachine({ front }: LabNetworks): LabMachine {
  const { gateway } = front.subnet;
  if (process.platform === 'linux') return { host: gateway, name: gateway, isNeighbour: true };
  return { host: '127.0.0.1', name: 'host.docker.internal', isNeighbour: false };
}
