import { expect, test } from '@jest/globals';
import type { HistoryEvent } from '../../formats/history/history.ts';
import { LineTimer } from './line-timer.ts';

type Timed = readonly [seconds: number, f: string, value: unknown];

const line = (seconds: number): Timed => [seconds, 'scenario', { stage: 'runs' }];
const check = (seconds: number, stage: string): Timed => [seconds, 'progress-check', { stage }];
const elections = (count: number): Timed[] =>
  Array.from({ length: count }, (_, at) => [10 + 2 * at, 'status', { status: { term: at + 1 } }]);

test.each<[string, readonly Timed[], number | undefined, boolean | undefined]>([
  ['one line', [line(0)], 91, false],
  ['several slow lines', [line(0), line(80), line(160)], 251, false],
  ['a check that has ended', [line(0), check(70, 'begins'), check(75, 'ends')], 91, false],
  ['an open check', [line(0), check(70, 'begins')], 146, true],
  [
    'one check after another',
    [line(0), check(5, 'begins'), check(60, 'ends'), check(65, 'begins')],
    91,
    true,
  ],
  ['elections in a check', [line(0), check(5, 'begins'), ...elections(40)], 164, true],
  ['elections without end', [line(0), check(5, 'begins'), ...elections(200)], 184, true],
  ['the recovery', [line(0), [10, 'phase', 'recover']], 101, false],
  ['the final reads', [line(0), [10, 'phase', 'final-reads']], undefined, undefined],
])('the wait for %s', (_, events, seconds, isSuspect) => {
  const timer = new LineTimer(60_000);
  const overdueAt = (now: number) => {
    for (const [at, f, value] of events) if (at === now) timer.see({ f, value } as HistoryEvent, 1_000 * at);
    return timer.overdue(1_000 * now);
  };
  const waits = Array.from({ length: 600 }, (__, now) => ({ now, wait: overdueAt(now) }));
  const first = waits.find(({ wait }) => wait !== undefined);
  expect([first?.now, first?.wait?.isSuspect]).toEqual([seconds, isSuspect]);
});
