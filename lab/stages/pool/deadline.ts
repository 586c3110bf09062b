import type { ClusterPool } from './cluster-pool.ts';

/** A store's stall is confirmed after 20 s. */
const graceMs = 20_000;
/** Small beside a search's time, which is given in seconds. */
const intervalMs = 250;

/**
 * Ends the pool's runs after `ms`, and those that seem stalled after a further `graceMs`.
 * @param hasResult until this holds, the runs go on, so that too short a time still gives a verdict
 */
export function deadline(pool: Pick<ClusterPool, 'stop'>, ms: number, hasResult: () => boolean): Disposable {
  const endMs = performance.now() + ms;
  const timer = setInterval(() => {
    const overMs = performance.now() - endMs;
    if (overMs > 0 && hasResult()) pool.stop(overMs < graceMs);
  }, intervalMs);
  return { [Symbol.dispose]: () => clearInterval(timer) };
}
