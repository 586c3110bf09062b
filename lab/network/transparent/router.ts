/**
 * The router between the nodes hands every TCP connection to the proxy of its link. The rules name no port, and
 * the router never forwards TCP, so nothing can bypass a proxy:
 *
 *   n1 dials n2:P → DNAT → the proxy at 198.18.1.1:P dials 198.19.1.1:P → DNAT, SNAT → n2:P sees n1
 *
 * These addresses are reserved for test networks (RFC 2544), and never leave the router. Their third octet is the
 * cluster's subnet, counted from 1, and the fourth is the link. Nothing passes from one subnet to another.
 */
import type { NodeId } from '../../formats/history/history.ts';
import { nodesMax } from '../../scenario/node-ids.ts';
import type { Flow } from '../links.ts';
import type { DirectedProxy } from '../toxics-of.ts';
import type { NodeIps } from './addresses.ts';

const listenPrefix = '198.18';
const dialPrefix = '198.19';

/** The router's routes, for `ip -batch`. It also needs IP forwarding, and a route to each node. */
export const routerRoutes = `
  link set lo up
  address add ${listenPrefix}.0.1/16 dev lo
  route add ${dialPrefix}.0.0/16 dev lo src ${listenPrefix}.0.1
`;

/**
 * The router's rules, for `nft`. `subnetRules` fills their sets and maps. SNAT avoids the ephemeral ports, because the
 * sender's own connections use them, between the same two addresses.
 */
export const routerRules = `table ip lab {
  set nodes { type ipv4_addr; }
  map proxies { type ipv4_addr . ipv4_addr : ipv4_addr; }
  map receivers { type ipv4_addr : ipv4_addr; }
  map senders { type ipv4_addr : ipv4_addr; }
  map filters { type ipv4_addr : verdict; }
  chain to_proxy {
    type nat hook prerouting priority -100
    ip protocol tcp dnat to ip saddr . ip daddr map @proxies
  }
  chain to_node {
    type nat hook output priority -100
    dnat to ip daddr map @receivers
  }
  chain as_sender {
    type nat hook postrouting priority 100
    ip protocol tcp snat to ct original ip daddr map @senders : 1024-32767 random
  }
  chain from_nodes {
    type filter hook input priority 0
    ct state new ip saddr @nodes ct status & dnat == 0 reject
  }
  chain datagrams {
    type filter hook forward priority 0; policy drop
    ip saddr vmap @filters
  }
}`;

/** Returns the `nft` commands that connect the nodes of a subnet. They also end the cuts of its previous cluster. */
export function subnetRules(ips: readonly string[], subnet = 0): string {
  const [filter, cut] = [`filter${subnet}`, `cut${subnet}`];
  const links = linksOf(ips, subnet);
  const elements = {
    nodes: ips,
    filters: ips.map((ip) => `${ip} : jump ${filter}`),
    proxies: links.map(({ from, to, suffix }) => `${from} . ${to} : ${listenPrefix}.${suffix}`),
    receivers: links.map(({ to, suffix }) => `${dialPrefix}.${suffix} : ${to}`),
    senders: links.map(({ from, suffix }) => `${dialPrefix}.${suffix} : ${from}`),
  };
  return [
    `add set ip lab ${cut} { type ipv4_addr . ipv4_addr; }`,
    `flush set ip lab ${cut}`,
    `add chain ip lab ${filter}`,
    `flush chain ip lab ${filter}`,
    `add rule ip lab ${filter} ip daddr != { ${ips.join(', ')} } reject`,
    `add rule ip lab ${filter} ip protocol != tcp ip saddr . ip daddr != @${cut} accept`,
    ...Object.entries(elements).flatMap(([name, all]) => addElements(name, all)),
  ].join('\n');
}

/** Returns the `nft` commands that drop all datagrams of these flows, and of no others in their subnet. */
export function cutRules(ips: NodeIps, flows: readonly Flow[], subnet = 0): string {
  const pairs = new Set(flows.map(({ from, to }) => `${ips.get(from)} . ${ips.get(to)}`));
  return [`flush set ip lab cut${subnet}`, ...addElements(`cut${subnet}`, [...pairs].toSorted())].join('\n');
}

/** Returns the proxies through which the other nodes reach one port of `node`. */
export function proxiesTo(ips: NodeIps, node: NodeId, port: number, subnet = 0): DirectedProxy[] {
  return linksOf([...ips.keys()], subnet)
    .filter(({ to }) => to === node)
    .map(({ suffix, ...ends }) => ({
      ...ends,
      listen: `${listenPrefix}.${suffix}:${port}`,
      upstream: `${dialPrefix}.${suffix}:${port}`,
    }));
}

function addElements(set: string, elements: readonly string[]): string[] {
  return elements.length === 0 ? [] : [`add element ip lab ${set} { ${elements.join(', ')} }`];
}

/** Returns each ordered pair of `ends`, with the last two octets of its addresses. */
function linksOf(ends: readonly string[], subnet: number): (Flow & { readonly suffix: string })[] {
  return ends
    .flatMap((from, row) =>
      ends.map((to, column) => ({ from, to, suffix: `${subnet + 1}.${row * nodesMax + column}` })),
    )
    .filter(({ from, to }) => from !== to);
}
