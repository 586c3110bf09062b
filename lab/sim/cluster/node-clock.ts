import type { SteppedClock } from '../clocked/clocked-cluster.ts';
import { EventQueue, type ScheduledEvent } from '../world/event-queue.ts';
import { microtasksDone, nsPerMs, type Scheduler } from '../world/virtual-time.ts';

/** The clock of one node. Unlike `VirtualTime`, it never runs an event by itself. */
export class NodeClock implements Scheduler, SteppedClock {
  readonly #queue = new EventQueue();
  readonly #soon: (() => void)[] = [];
  #hasSettled = false;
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

  setTimer(ms: number, run: () => void): () => void {
    const event = this.after(ms * nsPerMs, run);
    return () => {
      event.run = null;
    };
  }

  soon(run: () => void): void {
    this.#soon.push(run);
  }

  settled(): void {
    this.#hasSettled = true;
  }

  async drain(): Promise<void> {
    while (this.#hasSettled || this.#soon.length > 0) {
      if (this.#hasSettled) {
        await Promise.resolve().then(microtasksDone);
        this.#hasSettled = false;
      }
      this.#soon.shift()?.();
    }
  }

  async advance(ms: number): Promise<void> {
    const endNs = this.#nowNs + ms * nsPerMs;
    for (let event; (event = this.#queue.take(endNs)) !== undefined;) {
      const { run, atNs } = event;
      [event.run, this.#nowNs] = [null, atNs];
      run?.();
      await this.drain();
    }
    this.#nowNs = endNs;
  }
}
