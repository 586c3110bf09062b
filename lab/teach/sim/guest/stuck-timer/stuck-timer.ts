/** Ends a process group for which this thread has been blocked too long. */
import { Worker } from 'node:worker_threads';
import { siblingModule, threadArguments } from '../../../../support/sibling-module.ts';
import { fired, slot } from './slots.ts';

export class StuckTimer {
  readonly #shared = new Int32Array(new SharedArrayBuffer(3 * Int32Array.BYTES_PER_ELEMENT));
  #waits = 0;

  constructor() {
    const file = siblingModule(import.meta.url, 'main');
    new Worker(file, { execArgv: threadArguments(file), workerData: this.#shared }).unref();
  }

  get hasFired(): boolean {
    return Atomics.load(this.#shared, slot.wait) === fired;
  }

  start(pid: number, limitMs: number): void {
    this.#waits = (this.#waits % 2 ** 30) + 1;
    Atomics.store(this.#shared, slot.pid, pid);
    Atomics.store(this.#shared, slot.limitMs, limitMs);
    Atomics.store(this.#shared, slot.wait, this.#waits);
  }

  /** Returns whether the timer has fired. */
  stop(): boolean {
    return Atomics.exchange(this.#shared, slot.wait, 0) === fired;
  }
}
