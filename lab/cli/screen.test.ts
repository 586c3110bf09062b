import { stripVTControlCharacters } from 'node:util';
import { expect, test } from '@jest/globals';
import type { Fault } from '../formats/plan/plan.ts';
import { RunBuilder } from '../check/testdata/run-builder.ts';
import { Progress } from '../run/progress.ts';
import { frame } from './screen.ts';

const remove: Fault = { kind: 'membership', change: 'remove', target: 'leader' };
const kill: Fault = { kind: 'kill', target: 'followers:1' };
const pause: Fault = { kind: 'pause', target: 'leader' };

/** The row of the phase, at a time after clients and faults began. */
function phaseAfter(seconds: number): string | undefined {
  const schedule = [
    { id: 'one', afterMs: 1_000, forMs: 1_000, fault: kill },
    { id: 'two', afterMs: 8_000, forMs: 1_500, fault: remove },
    { id: 'three', afterMs: 9_000, forMs: 500, fault: pause },
  ];
  const { plan, history } = new RunBuilder({ durationMs: 10_000, schedule })
    .phase(1_000, 'faults')
    .step(2_000, 3_000, 'one', kill, { nodes: ['n2'] })
    .stage(9_000, 'two', 'begins', remove, { nodes: ['n1'] })
    .stage(14_000, 'two', 'in-force', remove, { nodes: ['n1'] })
    .stage(15_500, 'two', 'ends', remove, { nodes: ['n1'] })
    .stage(16_000, 'three', 'skipped', pause, { reason: 'nobody leads' })
    .stage(17_000, 'two', 'over', remove, { nodes: ['n1'] })
    .build();
  const progress = new Progress();
  const nowNs = (1 + seconds) * 1e9;
  for (const event of history) if (event.time <= nowNs) progress.see(event);
  const rows = stripVTControlCharacters(frame(plan, 'a run', progress, nowNs)).split('\n');
  return rows.find((row) => row.startsWith('  phase'))?.slice('  phase    clients and faults at work'.length);
}

test('shows the time that clients and faults have left and, once the time is up, the steps that still run', () => {
  expect([4, 11, 13.5, 14.7, 15.2, 16.5].map(phaseAfter)).toEqual([
    ', 6 s left',
    '; the time is up, waiting for remove n1 to come about, pause leader to begin',
    '; the time is up, waiting for remove n1 to end, pause leader to begin',
    '; the time is up, waiting for remove n1 to be undone, pause leader to begin',
    '; the time is up, waiting for remove n1 to be undone',
    ', 0 s left',
  ]);
});

test('an interrupted run says how to end it at once', () => {
  const progress = new Progress();
  progress.isInterrupted = true;
  const { plan } = new RunBuilder();
  expect(frame(plan, 'a run', progress, 0)).toContain('; interrupted, once more stops it at once');
});
