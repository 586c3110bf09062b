import { cpus } from 'node:os';

/** The kernel counts CPU time in ticks of 10 ms, so a shorter interval would mostly measure rounding. */
const intervalMsMin = 200;

/** The time that each core has been idle, in milliseconds. */
const idleTimes = (): number[] => cpus().map(({ times }) => times.idle);

/**
 * Returns a function that gives the total time during which no core was idle. That stands in for the time that
 * processes waited for a CPU, which only Linux reports. The result is a lower bound: it assumes that no two
 * cores were idle at once.
 */
export function saturationMeter(readIdle = idleTimes, now = () => performance.now()): () => number {
  let last: { readonly atMs: number; readonly idleMs: number } | undefined;
  let totalMs = 0;
  return () => {
    const atMs = now();
    if (last !== undefined && atMs - last.atMs < intervalMsMin) return totalMs;
    const cores = readIdle();
    const idleMs = cores.reduce((sum, ms) => sum + ms, 0);
    if (last !== undefined && cores.length > 0)
      totalMs += Math.max(0, atMs - last.atMs - Math.max(0, idleMs - last.idleMs));
    last = { atMs, idleMs };
    return totalMs;
  };
}
