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

test.each([
  [1_000, 60_000, 74_000, true],
  [1_000, 60_000, 69_000, false],
  [1_000, 5_000, 14_000, false],
  [100, 60_000, 300_000, false],
])(
  'nodes that use %d ms of a saturated CPU exceed %d ms after %d ms: %s',
  (nodesCpuMs, limitMs, ms, isLate) => {
    const every = (stepMs: number): number[] =>
      Array.from({ length: 300_000 / stepMs }, (_, at) => at * stepMs);
    const saturated: Delays = {
      lags: every(20_000).map((at) => ({ index: 0, ...span(at, at + 200) })),
      processorWaits: every(1_000).map((at) => ({ ms: 1_000, nodesCpuMs, ...span(at, at + 1_000) })),
    };
    expect(exceededLimit(saturated, span(0, ms), limitMs)).toBe(isLate);
  },
);

test.each([
  [20_000, 70_000, false],
  [20_000, 90_000, true],
  [5_000, 300_000, false],
])('with a stall every %d ms, %d ms exceed a minute: %s', (everyMs, ms, isLate) => {
  const lags = Array.from({ length: 60 }, (_, at) => ({
    index: 0,
    ...span(at * everyMs, at * everyMs + 200),
  }));
  expect(exceededLimit({ lags, processorWaits: [] }, span(0, ms), 60_000)).toBe(isLate);
});
