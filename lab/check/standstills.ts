/** Nodes that stood still until the end although nothing held them. They explain a failure, and are none themselves. */
import type { NodeId } from '../formats/history/history.ts';
import { waitsIn } from '../formats/history/stacks.ts';
import type { Facts } from './facts/facts.ts';

interface Standstill {
  readonly node: NodeId;
  /** The time of the node's last answer to `GET /status`. */
  readonly fromNs: number;
  /** The lines of its code at which it waits. */
  readonly waits: readonly string[];
}

/** The first to stand still comes first: others may have waited for it. */
export function stallsIn({ logs, pollsByNode, endNs }: Facts): readonly Standstill[] {
  return [...(logs ?? [])]
    .map(([node, log]) => ({
      node,
      fromNs: pollsByNode.get(node)?.at(-1)?.answeredNs ?? endNs,
      waits: waitsIn(log),
    }))
    .filter(({ waits }) => waits.length > 0)
    .toSorted((a, b) => a.fromNs - b.fromNs);
}
