/** A binary min-heap of scheduled events, ordered by time and then by insertion order. */
export interface ScheduledEvent {
  readonly atNs: number;
  readonly sequence: number;
  /** Null once the event has run or was cancelled. */
  run: (() => void) | null;
}

export class EventQueue {
  readonly #heap: ScheduledEvent[] = [];
  #sequence = 0;

  add(atNs: number, run: () => void): ScheduledEvent {
    const event: ScheduledEvent = { atNs, sequence: this.#sequence, run };
    this.#sequence += 1;
    this.#heap.push(event);
    this.#siftUp(event);
    return event;
  }

  /** Removes and returns the earliest event, or returns undefined if none is due by `untilNs`. */
  take(untilNs: number): ScheduledEvent | undefined {
    const first = this.#heap[0];
    if (first === undefined || first.atNs > untilNs) return undefined;
    const last = this.#heap.pop();
    if (last !== undefined && this.#heap.length > 0) this.#siftDown(last);
    return first;
  }

  /** Moves the last event of the heap up until the heap order holds. */
  #siftUp(event: ScheduledEvent): void {
    const heap = this.#heap;
    let at = heap.length - 1;
    while (at > 0) {
      const above = (at - 1) >> 1;
      const parent = heap[above];
      if (parent === undefined || !isBefore(event, parent)) break;
      heap[at] = parent;
      at = above;
    }
    heap[at] = event;
  }

  /** Replaces the root with `event`, and moves it down until the heap order holds. */
  #siftDown(event: ScheduledEvent): void {
    const heap = this.#heap;
    let at = 0;
    for (;;) {
      const left = heap[2 * at + 1];
      const right = heap[2 * at + 2];
      if (left === undefined) break;
      const onRight = right !== undefined && isBefore(right, left);
      const child = onRight ? right : left;
      if (!isBefore(child, event)) break;
      heap[at] = child;
      at = 2 * at + (onRight ? 2 : 1);
    }
    heap[at] = event;
  }
}

function isBefore(a: ScheduledEvent, b: ScheduledEvent): boolean {
  return a.atNs < b.atNs || (a.atNs === b.atNs && a.sequence < b.sequence);
}
