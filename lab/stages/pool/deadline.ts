import type { ClusterPool } from './cluster-pool.ts';

/** When the time is up, a run may go on for this long. A store's stall is confirmed after 20 s. */
const overtimeMs = 20_000;
/** Small beside a search's time, which is given in seconds. */
const intervalMs = 250;

/**
 * Cancels the pool's runs while `isUp` holds. Those that seem stalled get `overtimeMs` more.
 * @param needsResults while this holds, all runs get that time
 */
export function deadline(
  pool: Pick<ClusterPool, 'stop'>,
  isUp: () => boolean,
  needsResults: () => boolean = () => false,
): Disposable {
  let upSinceMs: number | undefined;
  const timer = setInterval(() => {
    upSinceMs = isUp() ? (upSinceMs ?? performance.now()) : undefined;
    if (upSinceMs === undefined) return;
    const hasOvertime = performance.now() - upSinceMs < overtimeMs;
    if (!hasOvertime || !needsResults()) pool.stop(hasOvertime);
  }, intervalMs);
  return { [Symbol.dispose]: () => clearInterval(timer) };
}
