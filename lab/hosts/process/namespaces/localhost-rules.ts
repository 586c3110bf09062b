/** The `nft` rules in the namespace of a node that dials its peers as `localhost:PORT`. */
import type { NodeId } from '../../../formats/history/history.ts';
import { isLoopback, type Listener } from '../../../network/socket-table.ts';
import type { NodeIps } from '../../../network/transparent/addresses.ts';

/** `remote` maps a loopback address to the node that listens at it, and `local` maps it back on that node. */
export const localhostRules = `table ip lab {
  map remote { type ipv4_addr . inet_proto . inet_service : ipv4_addr; }
  map local { type inet_proto . inet_service : ipv4_addr; }
  chain leaving { type nat hook output priority -100; dnat to ip daddr . meta l4proto . th dport map @remote; }
  chain as_node { type nat hook postrouting priority 100; oifname eth0 ip saddr 127.0.0.0/8 masquerade; }
  chain arriving { type nat hook prerouting priority -100; dnat to meta l4proto . th dport map @local; }
}`;

/** Returns the commands that fill a node's maps. An address at which the node itself listens stays its own. */
export function localhostMaps(
  node: NodeId,
  ips: NodeIps,
  listeners: ReadonlyMap<NodeId, readonly Listener[]>,
): string {
  const keyOf = ({ host, protocol, port }: Listener): string =>
    `${isLoopback(host) ? host : '127.0.0.1'} . ${protocol} . ${port}`;
  const own = listeners.get(node) ?? [];
  const remote = new Map(
    [...listeners].flatMap(([owner, all]) => all.map((one) => [keyOf(one), ips.get(owner)])),
  );
  for (const listener of own) remote.delete(keyOf(listener));
  const local = new Map(
    own
      .filter(({ host }) => isLoopback(host))
      .map(({ host, protocol, port }) => [`${protocol} . ${port}`, host]),
  );
  return Object.entries({ remote, local })
    .flatMap(([name, map]) => [
      `flush map ip lab ${name}`,
      ...[...map].map(([key, host]) => `add element ip lab ${name} { ${key} : ${host} }`),
    ])
    .join('\n');
}
