/**
 * The router between the nodes hands every TCP connection to the proxy of its link. The rules name no port, and
 * the router never forwards TCP, so nothing can bypass a proxy:
 *
 *   n1 dials n2:P → DNAT → the proxy at 198.18.1.2:P dials 198.19.1.2:P → DNAT, SNAT → n2:P sees n1
 *
 * These addresses are reserved for test networks (RFC 2544), and never leave the router.
 */
import type { NodeId } from '../../formats/history/history.ts';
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

/** Returns the router's rules, for `nft`. */
export function routerRules(ips: NodeIps): string {
  const forEachLink = (rule: (from: string, to: string, link: string) => string): string =>
    pairsOf(ips)
      .map((pair) => rule(ips.get(pair.from) ?? '', ips.get(pair.to) ?? '', suffixOf(ips, pair)))
      .join('\n');
  // SNAT avoids the ephemeral ports. The sender's own connections use them, between the same two addresses.
  return `table ip lab {
    set cut { type ipv4_addr . ipv4_addr; }
    chain to_proxy {
      type nat hook prerouting priority -100
      ${forEachLink((from, to, link) => `ip saddr ${from} ip daddr ${to} ip protocol tcp dnat to ${listenPrefix}.${link}`)}
    }
    chain to_node {
      type nat hook output priority -100
      ${forEachLink((_, to, link) => `ip daddr ${dialPrefix}.${link} dnat to ${to}`)}
    }
    chain as_sender {
      type nat hook postrouting priority 100
      ${forEachLink((from, _, link) => `ct original ip daddr ${dialPrefix}.${link} ip protocol tcp snat to ${from}:1024-32767 random`)}
    }
    chain from_nodes {
      type filter hook input priority 0
      ip saddr { ${[...ips.values()].join(', ')} } ct state new ct status & dnat == 0 reject
    }
    chain datagrams {
      type filter hook forward priority 0; policy drop
      ip daddr != { ${[...ips.values()].join(', ')} } reject
      ip protocol != tcp ip saddr . ip daddr != @cut accept
    }
  }`;
}

/** Returns the `nft` commands that drop all datagrams of these flows, and of no others. */
export function cutRules(ips: NodeIps, flows: readonly Flow[]): string {
  const elements = flows.map(
    ({ from, to }) => `add element ip lab cut { ${ips.get(from)} . ${ips.get(to)} }`,
  );
  return ['flush set ip lab cut', ...new Set(elements.toSorted())].join('\n');
}

/** Returns the proxies through which the other nodes reach one port of `node`. */
export function proxiesTo(ips: NodeIps, node: NodeId, port: number): DirectedProxy[] {
  return pairsOf(ips)
    .filter(({ to }) => to === node)
    .map((pair) => ({
      ...pair,
      listen: `${listenPrefix}.${suffixOf(ips, pair)}:${port}`,
      upstream: `${dialPrefix}.${suffixOf(ips, pair)}:${port}`,
    }));
}

function pairsOf(ips: NodeIps): Flow[] {
  const nodes = [...ips.keys()];
  return nodes.flatMap((from) => nodes.filter((to) => to !== from).map((to) => ({ from, to })));
}

function suffixOf(ips: NodeIps, { from, to }: Flow): string {
  return [from, to].map((node) => [...ips.keys()].indexOf(node) + 1).join('.');
}
