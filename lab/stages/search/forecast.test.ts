import { expect, test } from '@jest/globals';
import { Forecast } from './forecast.ts';
import { Pace } from './pace.ts';

function forecastOf(limitMs?: number) {
  const state = { nowMs: 0, running: 10, peak: 10, isSerial: false, limitedBy: undefined };
  const time = { isLimited: limitMs !== undefined, leftMs: limitMs ?? 0, spentMs: 0 };
  const parts = { pool: state, pace: new Pace(2_000, 10_000), time, owed: 50, precedesRun: true };
  return { state, forecast: new Forecast(parts, () => state.nowMs) };
}

test('the time left falls with the work and with more clusters, and stays above zero while runs go on', () => {
  const { state, forecast } = forecastOf();
  state.nowMs = 100_000;
  const [atFirst, later] = [50, 10].map((owed) => forecast.searchMs({ owed }));
  state.running = 20;
  const times = [atFirst, later, forecast.searchMs({ owed: 10 }), forecast.searchMs({ owed: 0 })];
  state.nowMs += 600_000;
  times.push(forecast.searchMs({ owed: 0 }), 0);
  expect(times).toEqual([...new Set(times)].sort((a = 0, b = 0) => b - a));
});

test.each([
  [30_000, false],
  [1_800_000, true],
])('a search of %i ms takes that long, and the last stage follows only if it is enough', (ms, follows) => {
  const { forecast } = forecastOf(ms);
  expect([forecast.searchMs({ owed: 50 }), forecast.laterMs({ owed: 50 }) > 0]).toEqual([ms, follows]);
});

test.each([
  [300, 500, false],
  [4_000, 500, true],
  [800, 3_500, true],
])('a cluster that forms in %i ms, with timeouts of %i ms, is reused: %s', (aloneMs, timeoutMs, isDear) => {
  expect(new Pace(timeoutMs, aloneMs).isDear).toBe(isDear);
});
