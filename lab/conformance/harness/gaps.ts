/** Finds pauses in what the lab does at regular intervals. On an overloaded machine, they let a correct node time out. */
import type { Harness } from './harness.ts';
import { noEvidence } from './outcome.ts';

/** Returns whether two consecutive times are more than `ms` apart, anywhere from `fromMs` to `toMs`. */
export function hasGap(
  timesMs: readonly number[],
  ms: number,
  { fromMs = -Infinity, toMs = Infinity } = {},
): boolean {
  return timesMs.some((timeMs, index) => {
    const previousMs = timesMs[index - 1] ?? timeMs;
    return timeMs - previousMs > ms && timeMs > fromMs && previousMs < toMs;
  });
}

/**
 * Skips the test case if one of the messages that should have kept the node from timing out was late.
 * @param intervalMs the intended time between two of them
 */
export function requirePunctual({ settings }: Harness, timesMs: readonly number[], intervalMs: number): void {
  if (hasGap(timesMs, intervalMs + settings.electionMs[0] / 4))
    throw noEvidence('n1 timed out, but its exchanges with the lab had been late');
}
