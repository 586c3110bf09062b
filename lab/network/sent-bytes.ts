import type { NodeId } from '../formats/history/history.ts';
import type { Traffic } from './proxy/toxic.ts';
import { flowOfProxy } from './toxiproxy-links.ts';

/**
 * Returns the bytes that each node has sent to its peers through the built-in proxy.
 * A node sends upstream on the connections that it opened, and downstream on those that it accepted.
 */
export function sentBytes(
  nodes: readonly NodeId[],
  traffic: ReadonlyMap<string, Traffic>,
): Map<NodeId, number> {
  const sent = new Map(nodes.map((node) => [node, 0]));
  const add = (node: string, bytes: number) => sent.set(node, (sent.get(node) ?? 0) + bytes);
  for (const [name, counts] of traffic) {
    const { from, to } = flowOfProxy(name);
    if (!sent.has(from) || from === to) continue;
    add(from, counts.upstream);
    add(to, counts.downstream);
  }
  return sent;
}
