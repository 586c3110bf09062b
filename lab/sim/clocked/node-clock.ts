import { EventQueue, type ScheduledEvent } from '../world/event-queue.ts';
import { nsPerMs } from '../world/virtual-time.ts';

/** The clock of one node. It moves only when `advance` is called. */
export class NodeClock {
  readonly #queue = new EventQueue();
  #nowNs: number;

  constructor(startNs: number) {
    this.#nowNs = startNs;
  }

  nowNs(): number {
    return this.#nowNs;
  }

  after(delayNs: number, run: () => void): ScheduledEvent {
    return this.#queue.add(this.#nowNs + Math.max(0, Math.round(delayNs)), run);
  }

  advance(ms: number): void {
    const endNs = this.#nowNs + ms * nsPerMs;
    for (let event; (event = this.#queue.take(endNs)) !== undefined;) {
      const { run, atNs } = event;
      [event.run, this.#nowNs] = [null, atNs];
      run?.();
    }
    this.#nowNs = endNs;
  }
}
