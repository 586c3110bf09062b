/** Tracks the nodes that are being added, launches them, and decides when their disks are wiped. */
import type { NodeId } from '../../formats/history/history.ts';
import type { Members } from '../adapter.ts';
import type { ProcessOf } from './processes.ts';
import { hasLearners, startsFirst } from './steps.ts';

export class Joiners {
  readonly #members: Members;
  readonly #processOf: ProcessOf;
  readonly #joinCounts = new Map<NodeId, number>();
  readonly #joining = new Set<NodeId>();
  readonly #unwiped = new Set<NodeId>();
  /** How often each node has been wiped for its latest addition. */
  readonly #wipeCounts = new Map<NodeId, number>();

  constructor(members: Members, processOf: ProcessOf) {
    this.#members = members;
    this.#processOf = processOf;
  }

  reset(): void {
    for (const record of [this.#joinCounts, this.#joining, this.#unwiped]) record.clear();
  }

  /** Begins an addition. */
  add(node: NodeId, { needsWipe }: { readonly needsWipe: boolean }): void {
    this.#joining.add(node);
    this.#joinCounts.set(node, this.timesJoined(node) + 1);
    if (needsWipe) this.#unwiped.add(node);
    this.#wipeCounts.delete(node);
  }

  /** Whether the node is new, and not yet known to have the cluster's state. */
  has(node: NodeId): boolean {
    return this.#joining.has(node);
  }

  delete(node: NodeId): void {
    this.#joining.delete(node);
  }

  timesJoined(node: NodeId): number {
    return this.#joinCounts.get(node) ?? 0;
  }

  wasWipedAgain(node: NodeId): boolean {
    return this.has(node) && (this.#wipeCounts.get(node) ?? 0) > 1;
  }

  launch(node: NodeId): void {
    const isLearner = hasLearners(this.#members) && !startsFirst(this.#members);
    const disk = this.#unwiped.has(node) ? 'empty' : 'with-data';
    const hasBegun = this.#processOf(node).startInBackground(disk, () => {
      this.#unwiped.delete(node);
      if (isLearner) this.delete(node);
    });
    if (hasBegun && this.#unwiped.has(node))
      this.#wipeCounts.set(node, (this.#wipeCounts.get(node) ?? 0) + 1);
    // A node that may be a voter must keep its promises. A learner begins again if its first start fails.
    if (hasBegun && !isLearner) this.#unwiped.delete(node);
  }

  /** Launches a joiner again if that is due. Returns undefined once the node is ready. */
  whyDown(node: NodeId): string | undefined {
    if (this.has(node)) this.launch(node);
    return this.#processOf(node).whyNotReady;
  }
}
