import { expect, test } from '@jest/globals';
import { chanceAtLeast } from './chance-bound.ts';

test.each([
  [0, 0, 0],
  [0, 20, 0],
  [1, 1, 0.05],
  [4, 4, 0.05 ** (1 / 4)],
  [1, 10, 1 - 0.95 ** (1 / 10)],
  [5, 10, 0.2224],
])('%i successes in %i trials show a chance of at least %f', (successes, trials, bound) => {
  expect(chanceAtLeast(successes, trials, 0.95)).toBeCloseTo(bound, 4);
});
