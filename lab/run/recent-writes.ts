import type { NodeId } from '../formats/history/history.ts';

/** How many latencies are kept, for each node and for the cluster. */
const latenciesMax = 9;
/** A node is no longer taken for the leader once another has accepted a write that was sent this much later. */
const outdatedNs = 1e9;
/** A store counts as slow if all its recent writes took longer than this. */
const slowNs = 50e6;

interface Accepted {
  /** When the latest accepted write was sent. */
  readonly sentNs: number;
  readonly latenciesNs: readonly number[];
}

/** What the latest writes suggest about a store. This steers the clients and the faults, and is never evidence. */
export class RecentWrites {
  readonly #accepted = new Map<NodeId, Accepted>();
  #latenciesNs: readonly number[] = [];

  see(node: NodeId, isAccepted: boolean, sentNs: number, endNs: number): void {
    const before = this.#accepted.get(node) ?? { sentNs, latenciesNs: [] };
    if (!isAccepted) {
      if (sentNs >= before.sentNs) this.#accepted.delete(node);
      return;
    }
    const added = (latenciesNs: readonly number[]): number[] =>
      [...latenciesNs, endNs - sentNs].slice(-latenciesMax);
    this.#accepted.set(node, {
      sentNs: Math.max(sentNs, before.sentNs),
      latenciesNs: added(before.latenciesNs),
    });
    this.#latenciesNs = added(this.#latenciesNs);
  }

  /** Whether one of the nodes has accepted a write that was sent after `sinceNs`, and has failed none since. */
  hasAccepted(nodes: readonly NodeId[], sinceNs: number): boolean {
    return nodes.some((node) => (this.#accepted.get(node)?.sentNs ?? -1) >= sinceNs);
  }

  /** Returns the node that accepts writes. If several do, returns the fastest, because forwarding takes time. */
  likelyLeader(running: readonly NodeId[]): NodeId | undefined {
    const accepting = [...this.#accepted].filter(([node]) => running.includes(node));
    const latestNs = Math.max(...accepting.map(([, { sentNs }]) => sentNs));
    return accepting
      .filter(([, { sentNs }]) => latestNs - sentNs < outdatedNs)
      .sort(([, a], [, b]) => median(a.latenciesNs) - median(b.latenciesNs))[0]?.[0];
  }

  /** Whether the store is slow, or has not shown yet that it is fast. */
  get isSlow(): boolean {
    return this.#latenciesNs.length < latenciesMax || Math.min(...this.#latenciesNs) > slowNs;
  }

  get medianMs(): number {
    return median(this.#latenciesNs) / 1e6;
  }
}

function median(values: readonly number[]): number {
  return values.toSorted((a, b) => a - b)[values.length >> 1] ?? 0;
}
