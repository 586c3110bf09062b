import { describe, expect, test } from '@jest/globals';
import {
  calibratedFactor,
  confirm,
  extendedLimitMs,
  loadCouldExplain,
  wasOverloaded,
  type Load,
} from './overload.ts';

const idle: Load = { ms: 10_000, cpuWaitMs: 0, stalledMs: 0 };
const busy = { ...idle, cpuWaitMs: 9_000 };
const stalled = { ...idle, stalledMs: 3_000 };
const stalledOnce = { ...idle, stalledMs: 150 };

test.each([
  [0, 0, false],
  [2_500, 0, false],
  [2_501, 0, true],
  [0, 1_000, false],
  [0, 1_001, true],
  [2_000, 501, true],
])('10 s with %i ms of CPU waits and %i ms of stalls: overloaded is %s', (cpuWaitMs, stalledMs, expected) => {
  expect(wasOverloaded({ ...idle, cpuWaitMs, stalledMs })).toBe(expected);
});

test.each([
  ['timeout', [false, true, false, true]],
  ['ordering', [false, false, true, true]],
  ['no-progress', [false, true, true, true]],
] as const)('a failure of kind %s is explained only by the loads that can cause it', (kind, expected) => {
  const loads = [idle, busy, stalledOnce, stalled];
  expect(loads.map((load) => loadCouldExplain({ kind, load }))).toEqual(expected);
});

test('CPU waits extend a time limit to at most three times its length', () => {
  expect([0, 500, 60_000].map((waitMs) => extendedLimitMs(1_000, waitMs))).toEqual([1_000, 1_500, 3_000]);
});

test('the calibrated factor is a multiple of 0.5 from 1 to 4', () => {
  expect([0.2, 1, 1.1, 2.5, 9].map(calibratedFactor)).toEqual([1, 1, 1.5, 2.5, 4]);
});

describe('confirm', () => {
  /**
   * Runs `confirm` on a fake test that times out `loads.length` times and then passes. `loads` gives the
   * machine's load during each attempt that times out. Returns the outcome, and each attempt's factor for the
   * time limits.
   */
  async function timeOutUnder(loads: readonly Load[], repeat?: Parameters<typeof confirm>[1]) {
    const factors: number[] = [];
    const confirmation = await confirm((factor) => {
      const load = loads[factors.length];
      factors.push(factor);
      return Promise.resolve(
        load === undefined
          ? { result: 'passed', timingFailures: [] }
          : { result: 'failed', timingFailures: [{ kind: 'timeout', load } as const] },
      );
    }, repeat);
    return [confirmation.isInconclusive ? 'inconclusive' : confirmation.result, factors];
  }

  test.each([
    ['does not repeat a pass', [], 'passed', [1]],
    ['accepts a failure on an idle machine', [idle], 'failed', [1]],
    ['repeats a failure under load until it passes', [busy, stalled], 'passed', [1, 1, 1]],
    ['accepts a failure that recurs without load', [busy, idle], 'failed', [1, 1]],
    ['gives up after five attempts under load', Array<Load>(9).fill(busy), 'inconclusive', [1, 1, 1, 1, 1]],
  ])('%s', async (_, loads, outcome, factors) => {
    expect(await timeOutUnder(loads)).toEqual([outcome, factors]);
  });

  test.each([
    ['are not granted on an idle machine', [idle], 'failed', [1]],
    ['are final in spite of CPU waits', [busy, busy], 'failed', [1, 3]],
    ['are inconclusive if the lab stalls', [busy, stalled], 'inconclusive', [1, 3]],
  ])('longer limits %s', async (_, loads, outcome, factors) => {
    expect(await timeOutUnder(loads, 'longer-limits')).toEqual([outcome, factors]);
  });

  test('is inconclusive after one attempt if it may not repeat', async () => {
    expect(await timeOutUnder([busy], 'never')).toEqual(['inconclusive', [1]]);
  });
});
