import { expect, test } from '@jest/globals';
import { saturationMeter } from './saturation.ts';

test.each([
  ['an idle machine', [1_000, 1_000], 0],
  ['one busy core of two', [0, 1_000], 0],
  ['two mostly busy cores', [100, 200], 700],
  ['two busy cores', [0, 0], 1_000],
  ['a machine that reports no cores', [], 0],
])('a second of %s, with idle times %j, counts as %d ms', (_, idlePerSecond, expectedMs) => {
  let seconds = 5;
  const saturatedMs = saturationMeter(
    () => idlePerSecond.map((ms) => ms * seconds),
    () => seconds * 1_000,
  );
  expect(saturatedMs()).toBe(0);
  seconds++;
  expect(saturatedMs()).toBe(expectedMs);
  seconds++;
  expect(saturatedMs()).toBe(2 * expectedMs);
});
