/**
 * Counts the bytes that nodes have sent at Toxiproxy's interface on each node's network, since a restart of
 * the node does not reset that. The engine's own statistics take a second a call, and begin anew with each
 * incarnation.
 */
import { readFile } from 'node:fs/promises';
import type Docker from 'dockerode';
import type { NodeId } from '../../formats/history/history.ts';
import type { LabNetwork } from './networks.ts';
import { parseCidr, parseRoutes } from './subnets.ts';

/**
 * The bytes that each node has sent on its network since Toxiproxy started, answers to clients included.
 * Empty if this machine does not show the engine's processes, as with an engine elsewhere.
 */
export async function readTraffic(
  toxiproxy: Docker.Container,
  networks: ReadonlyMap<NodeId, LabNetwork>,
): Promise<Map<NodeId, number>> {
  const { State: state } = await toxiproxy.inspect();
  try {
    const [routes, counters] = await Promise.all([
      readFile(`/proc/${state.Pid}/net/route`, 'utf8'),
      readFile(`/proc/${state.Pid}/net/dev`, 'utf8'),
    ]);
    return receivedByNetwork(routes, counters, networks);
  } catch {
    return new Map();
  }
}

/** Joins two tables of the kernel: the subnet of each interface, and the bytes that it has received. */
export function receivedByNetwork(
  routes: string,
  counters: string,
  networks: ReadonlyMap<NodeId, LabNetwork>,
): Map<NodeId, number> {
  const interfaces = parseRoutes(routes);
  // A line of `/proc/net/dev` begins with the interface, a colon and the bytes received.
  const lines = counters.matchAll(/^ *([^\s:]+): *(\d+)/gm);
  const received = new Map(lines.map(([, name, count]) => [name, Number(count)]));
  const bytes = new Map<NodeId, number>();
  for (const [node, { subnet }] of networks) {
    const { first } = parseCidr(subnet.cidr);
    const name = interfaces.find((route) => route.first === first)?.interface ?? '';
    const count = received.get(name);
    if (count !== undefined) bytes.set(node, count);
  }
  return bytes;
}
