import { expect, test } from '@jest/globals';
import { type FaultKind, faultKinds } from '../plan.ts';
import { shortPlanRemark } from './short-plan.ts';

const seeds = Array.from({ length: 10 }, (_, seed) => seed);
const remarks = (seconds: number, kinds: readonly FaultKind[], nodes = 5) =>
  seeds.flatMap(
    (seed) => shortPlanRemark({ seed, nodes, durationMs: seconds * 1_000, kinds, rate: 400 }) ?? [],
  );

test('five seconds are too short for all fault kinds with any seed, and a minute is enough', () => {
  expect(remarks(5, faultKinds)).toHaveLength(seeds.length);
  expect(remarks(5, faultKinds)[0]).toMatch(/\b5 s\b\D+[3-6]\D+18\b.*--time \d+/);
  for (const nodes of [3, 5]) expect(remarks(60, faultKinds, nodes)).toEqual([]);
});

test('fewer fault kinds need less time', () => {
  expect(remarks(10, ['partition', 'kill'])).toEqual([]);
  expect(remarks(1, ['partition'])).toHaveLength(seeds.length);
  expect(remarks(1, [])).toEqual([]);
});
