import { clearTimeout, setTimeout } from 'node:timers';
import type { Clock } from '../../cluster/cluster.ts';

/** The clock of clusters that run in real time. It starts at 0 when it is created. */
export class MonotonicClock implements Clock {
  readonly #beginning = process.hrtime.bigint();

  nowNs(): number {
    return Number(process.hrtime.bigint() - this.#beginning);
  }

  /** `node:timers/promises` would cost more, and a pool sleeps thousands of times a second. */
  sleep(ms: number, signal?: AbortSignal): Promise<void> {
    return new Promise((resolve, reject) => {
      signal?.throwIfAborted();
      const onAbort = (): void => {
        clearTimeout(timer);
        reject(signal?.reason as Error);
      };
      const timer = setTimeout(
        () => {
          signal?.removeEventListener('abort', onAbort);
          resolve();
        },
        Math.max(0, ms),
      );
      signal?.addEventListener('abort', onAbort, { once: true });
    });
  }
}
