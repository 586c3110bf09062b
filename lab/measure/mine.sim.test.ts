import { expect, test } from '@jest/globals';
import { contradictions } from '../formats/plan/read-plan.ts';
import { minePlans } from './mine.ts';

test('a mined plan contains only the faults that are needed to expose the mutant', async () => {
  const [mined] = await minePlans({
    mutant: 'forgets-log',
    firstSeed: 1,
    seeds: 1,
    nodes: 3,
    durationMs: 8_000,
    rate: 50,
    workers: 2,
    signal: new AbortController().signal,
    logLine: () => undefined,
  });
  const kinds = mined?.plan.schedule.map(({ fault }) => fault.kind) ?? [];
  expect(kinds.length).toBeGreaterThan(0);
  expect(kinds.filter((kind) => kind !== 'kill' && kind !== 'power-cut')).toEqual([]);
  expect(mined && contradictions(mined.plan)).toEqual([]);
  expect(mined?.finding.property).toBe('linearizable');
});
