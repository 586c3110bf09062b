import type { HistoryEvent, NodeId } from '../formats/history/history.ts';

/** Checks that compare consecutive statuses still get them, and the leader that a fault aims at is rarely outdated. */
const skipsMax = 3;

/**
 * Decides which status polls a pooled cluster can skip. At the full rate, they would be most of its requests. None is
 * skipped while something waits for the status, or during a progress check, which measures the gaps between them.
 */
export class PollDemand {
  /** How many more polls of each node may be skipped. */
  readonly #skips = new Map<NodeId, number>();
  /** The nodes whose statuses the current condition has read. */
  #read: NodeId[] | undefined;
  #isChecking = false;

  see(event: HistoryEvent): void {
    if (event.f === 'progress-check') this.#isChecking = event.value.stage !== 'ends';
    // A fault or an operator's request may change the leader.
    if (event.f === 'phase' || (typeof event.process === 'string' && event.process !== 'observer'))
      this.wantAll();
  }

  wantAll(): void {
    this.#skips.clear();
  }

  onRead(node: NodeId): void {
    this.#read?.push(node);
  }

  /** Evaluates the condition of a wait. If it is false, the nodes whose statuses it has read are due. */
  evaluate(holds: () => boolean): boolean {
    const read: NodeId[] = [];
    this.#read = read;
    const isMet = holds();
    this.#read = undefined;
    if (!isMet) for (const node of read) this.#skips.delete(node);
    return isMet;
  }

  /** Call this once in each interval, and poll the node if it returns true. */
  takeTurn(node: NodeId): boolean {
    const skips = this.#isChecking ? 0 : (this.#skips.get(node) ?? 0);
    this.#skips.set(node, skips === 0 ? skipsMax : skips - 1);
    return skips === 0;
  }
}
