import { stripVTControlCharacters } from 'node:util';
import { expect, test } from '@jest/globals';
import type { Fault } from '../formats/plan/plan.ts';
import { RunBuilder } from '../check/testdata/run-builder.ts';
import { phaseLabels, Progress } from '../run/progress.ts';
import { expectGolden } from '../support/testing/golden.ts';
import { frame } from './screen.ts';

const remove: Fault = { kind: 'membership', change: 'remove', target: 'leader' };
const kill: Fault = { kind: 'kill', target: 'followers:1' };
const pause: Fault = { kind: 'pause', target: 'leader' };

/** Returns the text that the live screen shows `seconds` after the fault phase began. */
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
    .stage(16_000, 'three', 'skipped', pause, { reason: 'there is no leader' })
    .stage(17_000, 'two', 'over', remove, { nodes: ['n1'] })
    .build();
  const progress = new Progress();
  const nowNs = (1 + seconds) * 1e9;
  for (const event of history) if (event.time <= nowNs) progress.see(event);
  const rows = stripVTControlCharacters(frame(plan, 'a run', progress, nowNs)).split('\n');
  return rows.find((row) => row.startsWith('  phase'))?.split(phaseLabels.faults)[1];
}

test('counts the faults and, after the planned time, names the one that is awaited', () => {
  const rows = [4, 11, 13.5, 14.7, 15.2, 16.5].map((seconds) => phaseAfter(seconds) ?? '');
  expect(rows.map((row) => row.match(/\d of 3|remove|pause/g))).toEqual([
    ['1 of 3'],
    ['2 of 3', 'remove'],
    ['2 of 3', 'remove'],
    ['2 of 3', 'remove'],
    ['3 of 3', 'remove'],
    ['3 of 3'],
  ]);
  expectGolden(`${rows.join('\n')}\n`, new URL('testdata/faults-so-far.golden.txt', import.meta.url));
});

test('the screen of an interrupted run shows how to exit immediately', () => {
  const progress = new Progress();
  progress.isInterrupted = true;
  const { plan } = new RunBuilder();
  const screen = stripVTControlCharacters(frame(plan, 'a run', progress, 0));
  expect(screen).toContain('Ctrl-C');
  expectGolden(`${screen}\n`, new URL('testdata/screen.golden.txt', import.meta.url));
});
