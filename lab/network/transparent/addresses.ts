/** The addresses of nodes on transparent links, and which clusters get such links. */
import type { NodeId } from '../../formats/history/history.ts';
import type { Adapter, ExtraPort } from '../../adapters/adapter.ts';
import { type NodeAddresses, needsTransparentLinks } from '../../adapters/addressing.ts';

/** The IP address of every node, including fake peers. */
export type NodeIps = ReadonlyMap<NodeId, string>;

export interface NodePorts {
  readonly client: number;
  readonly peer: number;
}

const defaultPorts: NodePorts = { client: 8080, peer: 7001 };
const firstExtraPort = 7101;

/** Whether a cluster gets transparent links if the machine supports them. Fake peers gain nothing from them. */
export function prefersTransparentLinks({
  adapter,
  alone,
}: {
  readonly adapter?: Adapter | undefined;
  readonly alone?: NodeId;
}): boolean {
  if (adapter === undefined) return false;
  return needsTransparentLinks(adapter) || (adapter.links !== 'assigned' && alone === undefined);
}

export function portsOf(adapter: Adapter | undefined, node: NodeId): NodePorts {
  const { client, peer = defaultPorts.peer } = adapter?.ports?.(node) ?? defaultPorts;
  return { client, peer };
}

export function addressesOf(
  adapter: Adapter | undefined,
  ips: NodeIps,
  id: NodeId,
): Omit<NodeAddresses, 'data'> {
  const addressOf = (node: NodeId, port: keyof NodePorts): string =>
    `${ips.get(node)}:${portsOf(adapter, node)[port]}`;
  const byNode = (valueOf: (node: NodeId) => string): Map<NodeId, string> =>
    new Map([...ips.keys()].map((node) => [node, valueOf(node)]));
  const extraPort = (port: number): ExtraPort => ({
    listen: `${ips.get(id)}:${port}`,
    names: byNode((node) => `${node}:${port}`),
  });
  return {
    ips,
    listenPeer: addressOf(id, 'peer'),
    listenClient: addressOf(id, 'client'),
    peers: byNode((node) => addressOf(node, 'peer')),
    clientAddresses: byNode((node) => addressOf(node, 'client')),
    extraPorts: Object.fromEntries(
      (adapter?.extraPorts ?? []).map((name, at) => [name, extraPort(firstExtraPort + at)]),
    ),
  };
}
