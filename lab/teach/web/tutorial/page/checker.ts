/** Runs checks in a worker, and replaces a worker that is blocked. */
import type { CheckEvent, CheckRequest, FromWorker, ToWorker } from '../protocol.ts';
import { startWorker } from './start-worker.ts';

/** `blocked`: the student's code did not return, outside any loop. `broken`: the worker did not load. */
export type CheckerEvent = CheckEvent | { readonly kind: 'blocked' | 'broken' };

const tickMs = 250;
/** How long the worker may be silent. Compiling Pyodide blocks it, and so does the check of a long history. */
const silenceMsMax = { loading: 120_000, checking: 10_000, cancelled: 3_000 };

export class Checker {
  readonly #url: string;
  readonly #onEvent: (event: CheckerEvent) => void;
  #worker: Worker | undefined;
  #id = 0;
  /** The request that has no result yet. */
  #request: CheckRequest | undefined;
  /** The request that the worker last reported on. */
  #workingOn = 0;
  #isLoading = false;
  /** Counted in ticks, so that a suspended tab blames nobody. */
  #silentMs = 0;

  constructor(url: string, onEvent: (event: CheckerEvent) => void) {
    this.#url = url;
    this.#onEvent = onEvent;
    setInterval(() => this.#tick(), tickMs);
  }

  /** Cancels the running check, and starts the new one if there is one. */
  run(request: CheckRequest | undefined): void {
    this.#id += 1;
    this.#request = request;
    this.#silentMs = 0;
    if (request !== undefined) this.#worker ??= this.#start();
    this.#worker?.postMessage({ id: this.#id, ...(request && { request }) } satisfies ToWorker);
  }

  #start(): Worker {
    const worker = startWorker(this.#url);
    this.#isLoading = true;
    worker.onmessage = ({ data }: MessageEvent<FromWorker>) => this.#receive(data);
    worker.onerror = () => this.#giveUp('broken');
    return worker;
  }

  #receive({ id, event }: FromWorker): void {
    [this.#workingOn, this.#silentMs] = [id, 0];
    if (event === undefined) return;
    this.#isLoading = event.kind === 'loading';
    if (id !== this.#id) return;
    if (event.kind === 'done' || event.kind === 'no-python') this.#request = undefined;
    // The worker would remember the failed import, or may be damaged.
    if (event.kind === 'no-python' || (event.kind === 'done' && event.failure?.verdict === 'error'))
      this.#stop();
    this.#onEvent(event);
  }

  #tick(): void {
    if (this.#request === undefined) return;
    this.#silentMs += tickMs;
    const state = this.#isLoading ? 'loading' : this.#workingOn === this.#id ? 'checking' : 'cancelled';
    if (this.#silentMs < silenceMsMax[state]) return;
    if (state === 'cancelled') {
      this.#stop();
      this.run(this.#request);
    } else this.#giveUp(state === 'loading' ? 'broken' : 'blocked');
  }

  #giveUp(kind: 'blocked' | 'broken'): void {
    this.#stop();
    this.#request = undefined;
    this.#onEvent({ kind });
  }

  #stop(): void {
    this.#worker?.terminate();
    this.#worker = undefined;
  }
}
