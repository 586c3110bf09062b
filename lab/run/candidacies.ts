import type { NodeId, Status } from '../formats/history/history.ts';

/** Finds, in the nodes' statuses, the terms for which two nodes have campaigned. */
export class Candidacies {
  /** When a status last showed a further candidate of a term. */
  contestedNs = -Infinity;
  readonly #terms = new Map<NodeId, number>();
  /** The latest term for which each node has campaigned. */
  readonly #campaigns = new Map<NodeId, number>();

  see(node: NodeId, { role, term }: Pick<Status, 'role' | 'term'>, timeNs: number): void {
    // A campaign begins a term. A node that calls itself a candidate in a term that it knew only asks for pre-votes.
    if (term <= (this.#terms.get(node) ?? 0)) return;
    this.#terms.set(node, term);
    if (role !== 'candidate' && role !== 'leader') return;
    if (this.#campaigns.values().some((other) => other === term)) this.contestedNs = timeNs;
    this.#campaigns.set(node, term);
  }
}
