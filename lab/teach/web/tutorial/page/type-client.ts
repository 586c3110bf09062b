/** Asks the worker with TypeScript's language service. That is large, so it loads only when it is first asked. */
import type { TypeQueries, TypeRequest } from '../type-protocol.ts';
import { startWorker } from './start-worker.ts';

/** How long the worker may be silent, which includes its download. */
const silenceMsMax = 120_000;
/** A worker that has failed is replaced for the first request after this time. */
const retryMs = 10_000;

export class TypeClient {
  /** Whether the worker has loaded. */
  isReady = false;
  readonly #url: string;
  readonly #waiting: ((result?: never) => void)[] = [];
  #worker: Worker | undefined;
  #timer: ReturnType<typeof setTimeout> | undefined;
  #failedAtMs = -Infinity;

  constructor(url: string) {
    this.#url = url;
  }

  /** Resolves to undefined if the worker fails. */
  ask<Query extends keyof TypeQueries>(
    query: Query,
    ...given: Parameters<TypeQueries[Query]>
  ): Promise<ReturnType<TypeQueries[Query]> | undefined> {
    if (performance.now() < this.#failedAtMs + retryMs) return Promise.resolve(undefined);
    (this.#worker ??= this.#start()).postMessage({ query, given } satisfies TypeRequest<Query>);
    return new Promise((resolve) => {
      if (this.#waiting.push(resolve) === 1) this.#watch();
    });
  }

  #start(): Worker {
    const worker = startWorker(this.#url);
    worker.onmessage = ({ data }: MessageEvent<{ readonly result?: never }>) => {
      this.isReady = true;
      this.#waiting.shift()?.(data.result);
      this.#watch();
    };
    worker.onerror = () => this.#giveUp();
    return worker;
  }

  #watch(): void {
    clearTimeout(this.#timer);
    if (this.#waiting.length > 0) this.#timer = setTimeout(() => this.#giveUp(), silenceMsMax);
  }

  #giveUp(): void {
    clearTimeout(this.#timer);
    this.#worker?.terminate();
    [this.#worker, this.isReady, this.#failedAtMs] = [undefined, false, performance.now()];
    for (const resolve of this.#waiting.splice(0)) resolve();
  }
}
