/**
 * Finds nodes that were stalled at the end of the run. A stall can explain a failure, but is not a failure
 * itself.
 */
import type { NodeId } from '../formats/history/history.ts';
import { waitsIn } from '../formats/history/stacks.ts';
import type { Facts } from './facts/facts.ts';

interface StalledNode {
  readonly node: NodeId;
  /** The time of the node's last response to `GET /status`. */
  readonly fromNs: number;
  /** The source lines at which the node's code is blocked. */
  readonly waits: readonly string[];
}

/** Returns the stalled nodes, earliest first, since the later ones may be waiting for the first. */
export function stallsIn({ logs, pollsByNode, endNs }: Facts): readonly StalledNode[] {
  return [...(logs ?? [])]
    .map(([node, log]) => ({
      node,
      fromNs: pollsByNode.get(node)?.at(-1)?.answeredNs ?? endNs,
      waits: waitsIn(log),
    }))
    .filter(({ waits }) => waits.length > 0)
    .toSorted((a, b) => a.fromNs - b.fromNs);
}
