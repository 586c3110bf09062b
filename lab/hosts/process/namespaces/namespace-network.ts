/** The network of one cluster: a namespace for each node, in a subnet of a router. */
import type { NodeId } from '../../../formats/history/history.ts';
import type { ClusterOptions } from '../../../cluster/cluster.ts';
import { isLoopback, ListenerReader, type Listener } from '../../../network/socket-table.ts';
import type { NodeIps } from '../../../network/transparent/addresses.ts';
import type { RoutedNetwork } from '../../../network/transparent/transparent-links.ts';
import { runningNodes } from '../../supervisor/launch.ts';
import { localhostMaps } from './localhost-rules.ts';
import { ipOf, type NamespaceRouter } from './namespace-router.ts';
import type { Namespace } from './namespace.ts';

export interface NamespaceNetwork extends RoutedNetwork, Disposable {
  readonly router: Namespace;
  readonly ofNode: ReadonlyMap<NodeId, Namespace>;
}

/** @throws LabError `environment` if the machine lacks a prerequisite */
export async function createNamespaceNetwork(
  options: ClusterOptions,
  router: NamespaceRouter,
): Promise<NamespaceNetwork> {
  const { nodes } = options;
  const dialsLocalhost = options.adapter?.localhost === true;
  const positions = runningNodes(options).map((node) => nodes.indexOf(node));
  const subnet = await router.lease(nodes.length, positions);
  const ips = new Map(nodes.map((node, at) => [node, ipOf(subnet.index, at)]));
  const ofNode = new Map(
    [...subnet.namespaces]
      .filter(([at]) => positions.includes(at))
      .map(([at, namespace]) => [nodes[at] ?? '', namespace]),
  );
  const readers = new Map(
    [...ofNode].map(([node, { pid }]) => [node, new ListenerReader(pid, options.isPooled)]),
  );
  return {
    ips,
    subnet: subnet.index,
    router: router.namespace,
    ofNode,
    applyRules(commands) {
      subnet.rules.size = 0;
      return router.namespace.run('nft', commands);
    },
    listenersOf(node) {
      const reader = readers.get(node);
      const listeners = reader?.read(dialsLocalhost ? ['tcp', 'udp'] : ['tcp']) ?? [];
      router.hasSeenUdp ||= reader?.hasSeenUdp === true;
      return Promise.resolve(listeners);
    },
    needsDatagramCuts: () => options.isPooled !== true || router.hasSeenUdp,
    shareLocalhost: router.usesLocalhost ? localhostSharing(ips, ofNode, dialsLocalhost) : undefined,
    [Symbol.dispose]: () => subnet[Symbol.dispose](),
  };
}

/**
 * @param dialsLocalhost false for a submission. Its peers dial its own address, but it may listen only at localhost,
 * which works when its author tests it.
 */
function localhostSharing(
  ips: NodeIps,
  ofNode: ReadonlyMap<NodeId, Namespace>,
  dialsLocalhost: boolean,
): RoutedNetwork['shareLocalhost'] {
  const listeners = new Map<NodeId, readonly Listener[]>();
  const applied = new Map<NodeId, string>();
  let turn: Promise<unknown> = Promise.resolve();
  async function update([node, namespace]: readonly [NodeId, Namespace]): Promise<void> {
    const commands = localhostMaps(node, ips, listeners);
    if (commands !== applied.get(node)) await namespace.run('nft', commands);
    applied.set(node, commands);
  }
  return async (owner, fresh) => {
    if (!dialsLocalhost && !fresh.some(({ host }) => isLoopback(host))) return;
    listeners.set(owner, [...(listeners.get(owner) ?? []), ...fresh]);
    await (turn = turn.then(() => Promise.all([...ofNode].map(update))));
  };
}
