import { expect, test } from '@jest/globals';
import { contradictions } from '../../formats/plan/read-plan.ts';
import { mineScenarios } from './mine.ts';

test('a scene has the faults that are needed, and no other', async () => {
  const [scene] = await mineScenarios({
    mutant: 'forgets-log',
    firstSeed: 1,
    seeds: 1,
    nodes: 3,
    durationMs: 8_000,
    rate: 50,
    workers: 2,
    signal: new AbortController().signal,
    say: () => undefined,
  });
  const kinds = scene?.plan.schedule.map(({ fault }) => fault.kind) ?? [];
  expect(kinds.length).toBeGreaterThan(0);
  expect(kinds.filter((kind) => kind !== 'kill' && kind !== 'power-cut')).toEqual([]);
  expect(scene && contradictions(scene.plan)).toEqual([]);
  expect(scene?.finding.property).toBe('linearizable');
});
