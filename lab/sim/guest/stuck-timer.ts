/** Ends a process group for which this thread has been blocked too long. */
import { Worker } from 'node:worker_threads';

/** The indexes in the shared array. `wait` is 0 between two waits, and -1 after the timer has fired. */
const slot = { wait: 0, pid: 1, limitMs: 2 };
const fired = -1;

/**
 * The thread counts its own pauses instead of reading a clock, so that a suspended lab blames nobody. Go, Java, Python
 * and Rust print their stacks after SIGQUIT, and Node after SIGINT. Rust needs a while to read its line tables.
 */
const thread = `
const { workerData: shared } = require('node:worker_threads');
const never = new Int32Array(new SharedArrayBuffer(4));
const pause = (ms) => Atomics.wait(never, 0, 0, ms);
for (let last = 0, waitedMs = 0; ; pause(100)) {
  const wait = Atomics.load(shared, ${slot.wait});
  waitedMs = wait > 0 && wait === last ? waitedMs + 100 : 0;
  last = wait;
  const pid = Atomics.load(shared, ${slot.pid});
  if (waitedMs < Atomics.load(shared, ${slot.limitMs}) || wait <= 0) continue;
  if (Atomics.compareExchange(shared, ${slot.wait}, wait, ${fired}) !== wait || pid === 0) continue;
  for (const [signal, pauseMs] of [['SIGQUIT', 400], ['SIGINT', 2000], ['SIGKILL', 0]]) {
    try {
      process.kill(-pid, signal);
    } catch {
      break;
    }
    pause(pauseMs);
  }
}`;

export class StuckTimer {
  readonly #shared = new Int32Array(new SharedArrayBuffer(3 * Int32Array.BYTES_PER_ELEMENT));
  #waits = 0;

  constructor() {
    new Worker(thread, { eval: true, execArgv: [], workerData: this.#shared }).unref();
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
