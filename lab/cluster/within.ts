import type { Clock } from './cluster.ts';

/** Resolves with the value of `promise`, or with undefined after `ms` on a cluster's clock. The work is not cancelled. */
export async function within<T>(clock: Clock, promise: Promise<T>, ms: number): Promise<T | undefined> {
  const timer = new AbortController();
  const nothing = (): undefined => undefined;
  const late = clock.sleep(ms, timer.signal).then(nothing, nothing);
  try {
    return await Promise.race([promise, late]);
  } finally {
    timer.abort();
  }
}
