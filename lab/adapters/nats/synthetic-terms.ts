/** Numbers the changes of leader that the nodes report, because JetStream does not report terms. */
import type { NodeId } from '../../formats/history/history.ts';

export class SyntheticTerms {
  #latest: NodeId | undefined;
  #count = 0;
  /** By the node that has reported it. */
  readonly #leaders = new Map<NodeId, NodeId>();
  /** By the leader. Nodes that name the same leader must get the same term, or they would seem to disagree. */
  readonly #terms = new Map<NodeId, number>();

  /** A partitioned leader keeps reporting itself, which is no change, so it keeps its old term. */
  termOf(node: NodeId, leader: NodeId): number {
    if (this.#leaders.get(node) !== leader && this.#latest !== leader) {
      this.#latest = leader;
      this.#terms.set(leader, ++this.#count);
    }
    this.#leaders.set(node, leader);
    return this.#terms.get(leader) ?? this.#count;
  }
}
