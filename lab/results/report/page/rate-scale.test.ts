import { expect, test } from '@jest/globals';
import { rateScale } from './rate-scale.ts';

test('the final reads set the scale only if nothing else is to be seen', () => {
  const phases = [['final-reads', 25, 40] as const];
  expect(rateScale([120, 390, 5_000, 4_000], { from: 0, to: 40 }, phases)).toBe(400);
  expect(rateScale([390, 5_000], { from: 0, to: 40 }, [['heal', 25, 40]])).toBe(400);
  expect(rateScale([0, 0, 5_000, 4_000], { from: 0, to: 40 }, phases)).toBe(5_000);
  expect(rateScale([5_000, 4_000], { from: 30, to: 40 }, phases)).toBe(5_000);
  expect(rateScale([0, 0], { from: 0, to: 40 }, [])).toBe(1);
});
