import { expect, test } from '@jest/globals';
import { exceededLimit, loadDuring, type Delays } from './delays.ts';

const span = (fromMs: number, toMs: number) => ({ fromNs: fromMs * 1e6, toNs: toMs * 1e6 });

/** The lab stalls from 4 s to 5 s, and in the next second processes wait 600 ms for a CPU. */
const delays: Delays = {
  lags: [{ index: 0, ...span(4_000, 5_000) }],
  processorWaits: [{ ms: 600, ...span(5_000, 6_000) }],
};

test('the load of a span includes only the delays that overlap it', () => {
  expect(loadDuring(delays, span(0, 10_000))).toEqual({ ms: 10_000, cpuWaitMs: 600, stalledMs: 1_000 });
  expect(loadDuring(delays, span(4_500, 5_200))).toEqual({ ms: 700, cpuWaitMs: 200, stalledMs: 500 });
  expect(loadDuring(delays, span(0, 4_000))).toEqual({ ms: 4_000, cpuWaitMs: 0, stalledMs: 0 });
});

test('a stall restarts a time limit, and CPU waits extend it', () => {
  expect(exceededLimit(delays, span(1_000, 4_000), 3_000)).toBe(true);
  expect(exceededLimit(delays, span(2_000, 8_599), 3_000)).toBe(false);
  expect(exceededLimit(delays, span(2_000, 8_600), 3_000)).toBe(true);
});
