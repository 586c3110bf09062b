/**
 * A discrete-event clock that jumps from one event to the next. Events are synchronous callbacks. When an
 * event settles a promise, the clock waits until all code that awaits the promise has run. This keeps the
 * order of events deterministic.
 */
import type { Clock } from '../../cluster/cluster.ts';
import { EventQueue, type ScheduledEvent } from './event-queue.ts';

/**
 * Maximum number of events before yielding to the real event loop, so that signals and messages are still
 * handled.
 */
const maxEventsPerTurn = 2_000;

export const nsPerMs = 1e6;

/** What a simulated node needs from its clock, whether it shares that clock or has its own. */
export type Scheduler = Pick<VirtualTime, 'nowNs' | 'after' | 'soon' | 'settled'>;

export class VirtualTime implements Clock {
  readonly #queue = new EventQueue();
  /** Callbacks that run directly after the current event. */
  readonly #soon: (() => void)[] = [];
  #nowNs = 0;
  /** The clock does not advance beyond this time. */
  #untilNs = Infinity;
  /**
   * The promise of the active `#run` loop, or null if the loop is idle. It resolves when no more events are
   * due by `#untilNs`.
   */
  #running: Promise<void> | null = null;
  #settled = false;
  #stopped = false;

  nowNs(): number {
    return this.#nowNs;
  }

  /** Schedules `run` after `delayNs` of virtual time. */
  after(delayNs: number, run: () => void): ScheduledEvent {
    const event = this.#queue.add(this.#nowNs + Math.max(0, Math.round(delayNs)), run);
    if (event.atNs <= this.#untilNs) this.#running ??= this.#run();
    return event;
  }

  /** Schedules `run` directly after the current event, ahead of all timed events. */
  soon(run: () => void): void {
    this.#soon.push(run);
    this.#running ??= this.#run();
  }

  /**
   * Runs all events up to `untilNs`, and then pauses the clock until the next call. If this method is never
   * called, the clock runs as long as there are events.
   */
  async runTo(untilNs: number): Promise<void> {
    this.#untilNs = untilNs;
    await (this.#running ??= this.#run());
    if (this.#untilNs < Infinity) this.#nowNs = Math.max(this.#nowNs, this.#untilNs);
  }

  /** Ends the current `runTo` early, after the events of this instant. */
  interrupt(): void {
    this.#untilNs = this.#nowNs;
  }

  /**
   * Notifies the clock that the current event has settled a promise. The clock then delays the next event
   * until the promise's continuations have run.
   */
  settled(): void {
    this.#settled = true;
  }

  sleep(ms: number, signal?: AbortSignal, isIdle?: () => boolean): Promise<void> {
    return new Promise((resolve, reject) => {
      if (signal?.aborted === true) {
        reject(signal.reason as Error);
        return;
      }
      const onDue = (): void => {
        if (isIdle?.() === true) {
          wake = this.after(ms * nsPerMs, onDue);
          return;
        }
        signal?.removeEventListener('abort', onAbort);
        this.#settled = true;
        resolve();
      };
      let wake = this.after(ms * nsPerMs, onDue);
      const onAbort = (): void => {
        wake.run = null;
        reject(signal?.reason as Error);
      };
      signal?.addEventListener('abort', onAbort, { once: true });
    });
  }

  /** Stops the clock for good. No further event runs. */
  stop(): void {
    this.#stopped = true;
  }

  /** Runs until no event is due and no promise continuation is pending. */
  async #run(): Promise<void> {
    let left = 0;
    let count;
    do {
      if (left > 0) await microtasksDone();
      else {
        await nextTurn();
        left = maxEventsPerTurn;
      }
      count = this.#runEvents(left);
      left -= count;
    } while (count > 0);
    this.#running = null;
  }

  /** Runs at most `countMax` due events, until one of them settles a promise. Returns their number. */
  #runEvents(countMax: number): number {
    this.#settled = false;
    let count = 0;
    while (count < countMax && this.#runNext()) count += 1;
    return count;
  }

  /** Runs the next due event. Returns false if there is none, or if promise continuations must run first. */
  #runNext(): boolean {
    if (this.#settled || this.#stopped) return false;
    if (this.#soon.length > 0) {
      this.#soon.shift()?.();
      return true;
    }
    const event = this.#queue.take(this.#untilNs);
    if (event === undefined) return false;
    const { run } = event;
    if (run === null) return true;
    event.run = null;
    this.#nowNs = event.atNs;
    run();
    return true;
  }
}

const inNode = 'process' in globalThis;

/**
 * Resolves once the microtask queue is empty. This costs a tenth of a full event loop iteration.
 *
 * Call this function only from a promise continuation. Anywhere else, Node runs `nextTick` callbacks before
 * the microtasks, so the result would resolve too early.
 */
export function microtasksDone(): Promise<void> {
  return inNode ? new Promise((resolve) => process.nextTick(resolve)) : nextTurn();
}

/**
 * Resolves in a later iteration of the event loop, so that pending signals, messages and timers are handled
 * first.
 */
export function nextTurn(): Promise<void> {
  return new Promise((resolve) => {
    if (inNode) setImmediate(resolve);
    else inBrowserTurn(resolve);
  });
}

/**
 * In a browser, the clock yields to the event loop by posting a message on this channel. `setTimeout` would
 * be slower, because browsers throttle nested timers.
 */
const { port1, port2 } = new MessageChannel();
const waiting: (() => void)[] = [];
// In Node, a listening port would prevent the process from exiting.
if (!inNode) {
  port1.addEventListener('message', () => waiting.shift()?.());
  port1.start();
}

function inBrowserTurn(resolve: () => void): void {
  waiting.push(resolve);
  port2.postMessage(null);
}
