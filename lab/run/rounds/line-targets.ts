import type { NodeId } from '../../formats/history/history.ts';
import type { ClientOutcome } from '../client/outcome.ts';

interface ClusterView {
  /** The nodes that the line names. */
  readonly named: () => readonly NodeId[];
  /** The nodes that may lead. */
  readonly leaders: () => readonly NodeId[];
  readonly isCut: (from: NodeId, to: NodeId) => boolean;
  /** The current leader, if the node's status says that it follows that leader. */
  readonly followedBy: (node: NodeId) => NodeId | undefined;
  /** Whether a node that would forward has had the time to find its leader. */
  readonly isSettled: () => boolean;
}

/**
 * Tracks which nodes have served the operation of one line. A follower may forward a request or redirect its client,
 * so a redirect counts once a node has served the operation to which the follower could have forwarded it.
 */
export class LineTargets {
  readonly served = new Set<NodeId>();
  readonly #view: ClusterView;
  /** The leader that each redirecting node has named, if any. */
  readonly #redirects = new Map<NodeId, NodeId | undefined>();

  constructor(view: ClusterView) {
    this.#view = view;
  }

  /** The named nodes that the line still waits for. */
  get unserved(): NodeId[] {
    const isRedirected = (node: NodeId): boolean =>
      this.#redirects.has(node) && this.served.values().some((server) => !this.#view.isCut(node, server));
    return this.#view.named().filter((node) => !this.served.has(node) && !isRedirected(node));
  }

  /** The nodes that get the next attempt. */
  get next(): NodeId[] {
    const { unserved } = this;
    return [...new Set([...unserved, ...unserved.flatMap((node) => this.#leadersOf(node))])];
  }

  /** Returns the function that takes the outcome of an attempt which begins now. */
  attemptAt(node: NodeId): (outcome: ClientOutcome) => void {
    const followed = this.#view.followedBy(node);
    return (outcome) => {
      if (outcome.type === 'ok') this.served.add(node);
      if (outcome.type !== 'fail') return;
      if (outcome.error.startsWith('503 not-leader')) {
        const leader = outcome.leader ?? undefined;
        if (leader !== undefined || this.#view.isSettled()) this.#redirects.set(node, leader);
      } else if (outcome.error.startsWith('503 no-leader')) {
        // A node that refuses although it has followed the leader all the time does not forward either.
        if (followed !== undefined && followed === this.#view.followedBy(node))
          this.#redirects.set(node, followed);
      }
    };
  }

  #leadersOf(node: NodeId): NodeId[] {
    if (!this.#redirects.has(node)) return [];
    const named = this.#redirects.get(node);
    return (named === undefined ? this.#view.leaders() : [named]).filter(
      (leader) => !this.#view.isCut(node, leader),
    );
  }
}
