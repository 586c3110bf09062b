/** On a busy machine, a start or a recovery may take up to this many times as long. */
export const busyFactorMax = 3;

/**
 * The time limit on a busy machine for a step that has `limitMs` on an idle one.
 * @param waitedMs the time that processes waited for a processor meanwhile
 */
export function fairLimitMs(limitMs: number, waitedMs: number): number {
  return Math.min(limitMs + waitedMs, limitMs * busyFactorMax);
}
