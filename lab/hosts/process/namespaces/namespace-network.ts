/** One network namespace for each node, connected to that of a router. None of them has a route to this machine. */
import type { NodeId } from '../../../formats/history/history.ts';
import type { ClusterOptions } from '../../../cluster/cluster.ts';
import { readListeners, type Listener } from '../../../network/socket-table.ts';
import type { NodeIps } from '../../../network/transparent/addresses.ts';
import { routerRoutes, routerRules } from '../../../network/transparent/router.ts';
import type { RoutedNetwork } from '../../../network/transparent/transparent-links.ts';
import { runningNodes } from '../../supervisor/launch.ts';
import type { SandboxUser } from '../../../os/sandbox-user.ts';
import { localhostMaps, localhostRules } from './localhost-rules.ts';
import { Namespace } from './namespace.ts';
import { namespaceRefused, requireNetworkTools, setupRefused } from './prerequisites.ts';

/** Every cluster can use the same addresses. They are private, because Consul advertises no others. */
const subnet = '10.77.0';
const routerIp = `${subnet}.254`;
const settings = '/proc/sys/net/ipv4';

export interface NamespaceNetwork extends RoutedNetwork, AsyncDisposable {
  readonly router: Namespace;
  readonly ofNode: ReadonlyMap<NodeId, Namespace>;
}

/** @throws LabError `environment` if the machine lacks a prerequisite */
export async function createNamespaceNetwork(
  options: ClusterOptions,
  user: SandboxUser | undefined,
): Promise<NamespaceNetwork> {
  requireNetworkTools();
  await using building = new AsyncDisposableStack();
  const ips = new Map(options.nodes.map((node, at) => [node, `${subnet}.${at + 1}`]));
  const usesLocalhost = options.adapter?.localhost === true;
  const router = building.use(await Namespace.create(user).catch(namespaceRefused));
  await setUpRouter(router, ips).catch(setupRefused);
  const ofNode = new Map<NodeId, Namespace>();
  for (const node of runningNodes(options))
    ofNode.set(node, building.use(await Namespace.create(user, router).catch(namespaceRefused)));
  await Promise.all(
    [...ofNode].map(([node, namespace]) => connect(router, namespace, ips.get(node) ?? '', usesLocalhost)),
  ).catch(setupRefused);
  const resources = building.move();
  return {
    ips,
    router,
    ofNode,
    applyRules: (commands) => router.run('nft "$1"', commands),
    async listenersOf(node) {
      const pid = ofNode.get(node)?.pid ?? 0;
      return [...(await readListeners(pid)), ...(usesLocalhost ? await readListeners(pid, 'udp') : [])];
    },
    shareLocalhost: usesLocalhost ? localhostSharing(ips, ofNode) : undefined,
    [Symbol.asyncDispose]: () => resources.disposeAsync(),
  };
}

function setUpRouter(router: Namespace, ips: NodeIps): Promise<void> {
  // Since Linux 6.1, the nodes can have small socket tables of their own, which are much cheaper to read.
  const script = `
    echo 1 > ${settings}/ip_forward
    [ ! -e ${settings}/tcp_child_ehash_entries ] || echo 8192 > ${settings}/tcp_child_ehash_entries
    echo "$1" | ip -batch -
    nft "$2"`;
  return router.run(script, `${routerRoutes}\naddress add ${routerIp} dev lo`, routerRules(ips));
}

async function connect(
  router: Namespace,
  node: Namespace,
  ip: string,
  usesLocalhost: boolean,
): Promise<void> {
  const device = `to${node.pid}`;
  await router.run(`
    ip link add ${device} up type veth peer name eth0 netns ${node.pid}
    ip route add ${ip} dev ${device} src ${routerIp}`);
  // Without TIME_WAIT, a restarted node can listen at once, even if it does not set SO_REUSEADDR.
  await node.run(`
    echo 0 > ${settings}/ip_unprivileged_port_start
    echo 0 > ${settings}/tcp_max_tw_buckets
    echo 'link set lo up
      link set eth0 up
      address add ${ip} dev eth0
      route add default via ${routerIp} dev eth0 onlink' | ip -batch -`);
  if (usesLocalhost) await node.run(`echo 1 > ${settings}/conf/all/route_localnet; nft "$1"`, localhostRules);
}

function localhostSharing(
  ips: NodeIps,
  ofNode: ReadonlyMap<NodeId, Namespace>,
): RoutedNetwork['shareLocalhost'] {
  const listeners = new Map<NodeId, readonly Listener[]>();
  const applied = new Map<NodeId, string>();
  let turn: Promise<unknown> = Promise.resolve();
  async function update([node, namespace]: readonly [NodeId, Namespace]): Promise<void> {
    const commands = localhostMaps(node, ips, listeners);
    if (commands !== applied.get(node)) await namespace.run('nft "$1"', commands);
    applied.set(node, commands);
  }
  return async (owner, fresh) => {
    listeners.set(owner, [...(listeners.get(owner) ?? []), ...fresh]);
    await (turn = turn.then(() => Promise.all([...ofNode].map(update))));
  };
}
