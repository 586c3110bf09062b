/**
 * Counts the bytes that each node has sent, by reading the counters of Toxiproxy's interface on the node's
 * network. The container engine's statistics are not used, because each query takes a second.
 */
import { readFile } from 'node:fs/promises';
import type { NodeId } from '../../formats/history/history.ts';
import { hasLinuxFacilities } from '../../support/linux-facilities.ts';
import type { LabNetwork } from './networks.ts';
import { parseCidr, parseRoutes } from './subnets.ts';

/**
 * Returns the bytes that each node has sent since Toxiproxy started, including responses to clients. Returns
 * an empty map if Toxiproxy's process is not visible in `/proc`, as with a remote container engine.
 */
export async function readTraffic(
  toxiproxyPid: number,
  networks: ReadonlyMap<NodeId, LabNetwork>,
): Promise<Map<NodeId, number>> {
  if (!hasLinuxFacilities()) return new Map();
  try {
    const [routes, counters] = await Promise.all([
      readFile(`/proc/${toxiproxyPid}/net/route`, 'utf8'),
      readFile(`/proc/${toxiproxyPid}/net/dev`, 'utf8'),
    ]);
    return receivedByNetwork(routes, counters, networks);
  } catch {
    return new Map();
  }
}

/**
 * Returns the bytes that Toxiproxy has received on each node's network. `routes` (`/proc/net/route`) gives
 * the interface for each subnet, and `counters` (`/proc/net/dev`) gives the bytes for each interface.
 */
export function receivedByNetwork(
  routes: string,
  counters: string,
  networks: ReadonlyMap<NodeId, LabNetwork>,
): Map<NodeId, number> {
  const interfaces = parseRoutes(routes);
  const received = receivedByInterface(counters);
  const bytes = new Map<NodeId, number>();
  for (const [node, { subnet }] of networks) {
    const { first } = parseCidr(subnet.cidr);
    const name = interfaces.find((route) => route.first === first)?.interface ?? '';
    const count = received.get(name);
    if (count !== undefined) bytes.set(node, count);
  }
  return bytes;
}

/** Each line of `/proc/net/dev` begins with an interface, a colon and the bytes received. */
export function receivedByInterface(counters: string): Map<string, number> {
  const lines = counters.matchAll(/^ *([^\s:]+): *(\d+)/gm);
  return new Map(lines.map(([, name = '', count]) => [name, Number(count)]));
}
