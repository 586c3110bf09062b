import { afterEach, expect, jest, test } from '@jest/globals';
import { measureLoad, StallDetector } from './load-meter.ts';

afterEach(() => {
  jest.restoreAllMocks();
  jest.useRealTimers();
});

test('reports only event loop delays above 100 ms, and none after disposal', () => {
  jest.useFakeTimers({ doNotFake: ['performance'] });
  let nowMs = 0;
  jest.spyOn(performance, 'now').mockImplementation(() => nowMs);
  const tickLateBy = (ms: number): void => {
    nowMs += 20 + ms;
    jest.advanceTimersByTime(20);
  };
  const stalls: number[] = [];
  {
    using detector = new StallDetector((ms) => stalls.push(ms));
    for (const ms of [0, 100, 101, 0, 400]) tickLateBy(ms);
    expect(detector.stalledMs).toBe(501);
  }
  tickLateBy(900);
  expect(stalls).toEqual([101, 400]);
});

test('counts a stall before its own timer has fired, and counts it once', () => {
  jest.useFakeTimers({ doNotFake: ['performance'] });
  const now = jest.spyOn(performance, 'now').mockReturnValue(0);
  const detector = new StallDetector();
  now.mockReturnValue(320);
  expect(detector.stalledMs).toBe(300);
  jest.advanceTimersByTime(20);
  expect(detector.stalledMs).toBe(300);
  detector[Symbol.dispose]();
  now.mockReturnValue(9_000);
  expect(detector.stalledMs).toBe(300);
});

test('measures the load since the start of the interval', () => {
  const totals = { nowNs: 5e9, cpuWaitMs: 70, stalledMs: 200 };
  const source = { clock: { nowNs: () => totals.nowNs }, processorWaitMs: () => totals.cpuWaitMs };
  const load = measureLoad(source, totals);
  Object.assign(totals, { nowNs: 6e9, cpuWaitMs: 100, stalledMs: 350 });
  expect(load()).toEqual({ ms: 1_000, cpuWaitMs: 30, stalledMs: 150 });
});
