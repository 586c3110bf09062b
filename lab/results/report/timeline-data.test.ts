import { expect, test } from '@jest/globals';
import { termColour } from '../../explain/diagram/colours.ts';
import { RunBuilder } from '../../check/testdata/run-builder.ts';
import { judge } from '../../check/verdict.ts';
import { scenarioPlan } from '../../formats/plan/scenario/scenario-file.ts';
import { smallRun } from './testdata/small-run.ts';
import { timelineData } from './timeline-data.ts';

const run = smallRun({ stale: true });
const data = timelineData(run, judge(run).properties);

test('every column has one entry per operation, with times in microseconds and history line numbers', () => {
  const { operations } = data;
  const lengths = new Set(Object.values(operations).map((column: readonly unknown[]) => column.length));
  expect([...lengths]).toEqual([161]);
  const lost = operations.call.indexOf('write y := "lost"');
  expect([operations.from[lost], operations.length[lost], operations.outcome[lost]]).toEqual([
    320_000, 330_000, 2,
  ]);
  expect(run.history[operations.line[lost] ?? -1]).toMatchObject({ type: 'invoke', value: 'lost' });
  expect(run.history[operations.endLine[lost] ?? -1]).toMatchObject({ type: 'info', value: 'lost' });
});

test('operations of a lane never overlap', () => {
  const { lane, from, length } = data.operations;
  const until = new Map<number, number>();
  lane.forEach((row, at) => {
    expect(from[at]).toBeGreaterThanOrEqual(until.get(row) ?? 0);
    until.set(row, (from[at] ?? 0) + (length[at] ?? 0));
  });
  expect(data.lanes).toBe(4);
});

test('a fault has its resolved target, and the times of injection, activation, removal and end', () => {
  expect(data.faults.map(({ label, times }) => ({ label, times }))).toEqual([
    { label: expect.stringMatching(/^isolate n1\b/), times: [300_000, 310_000, 700_000, 710_000] },
    { label: 'kill n2', times: [900_000, 910_000, 1_200_000, 1_210_000] },
  ]);
});

test('each family of faults that occurred has its own row', () => {
  expect(data.faults.map(({ row }) => row)).toEqual(['partition', 'crash']);
  expect(data.faultRows.map(([name]) => name)).toEqual(['partition', 'crash']);
});

test('a scenario lasts from its first line to its outcome, or to the end of a run that stopped in it', () => {
  const plan = scenarioPlan('# one node dies\nkill n1', 'a.scenario', run.plan);
  const name = plan.scenarios?.[0]?.name ?? '';
  const barsAfter = (stage: 'runs' | 'reached') =>
    timelineData(
      new RunBuilder(plan)
        .observe(10, { f: 'scenario', value: { name, stage: 'runs', line: 2 } })
        .observe(30, { f: 'scenario', value: { name, stage } })
        .status(50, 'n2', {})
        .build(),
      [],
    ).scenarios;
  expect(barsAfter('reached')).toMatchObject([
    { name, title: 'one node dies', isReached: true, from: 10_000, to: 30_000 },
  ]);
  expect(barsAfter('runs')).toMatchObject([{ isReached: false, to: 50_000 }]);
});

test('a node has a band for each role, and for the time it was down', () => {
  const n2 = data.bands[1] ?? [];
  expect(n2.filter(([state]) => state === 'leader')).toEqual([['leader', 2, 420_000, 905_000]]);
  expect(n2.filter(([state]) => state === 'down')).toEqual([['down', 0, 905_000, 1_205_000]]);
  expect(data.lags).toEqual([[530_000, 650_000]]);
});

test('a term has the same colour on the timeline as in the diagrams', () => {
  for (const term of [1, 2, 3]) expect(termColour(term)).toContain(`hsl(${data.hues[term]} `);
});

test('a retried operation lists its attempts', () => {
  const attempts = ['n1 timeout', 'n2 ok'];
  const resent = new RunBuilder().write('a', { process: 0, from: 1, to: 9, attempts }).build();
  expect(timelineData(resent, []).operations.error).toEqual([expect.stringContaining(attempts.join(', '))]);
});
