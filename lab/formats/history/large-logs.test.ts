import { setTimeout as sleep } from 'node:timers/promises';
import { expect, test } from '@jest/globals';
import { hasFreeFormLines, printedAt } from './free-form-lines.ts';
import { waitsIn } from './stacks.ts';
import { largeLogs } from './testdata/large-logs.ts';
import { readTrace } from './trace.ts';

/** The size of each log. A parser with quadratic running time would take minutes at this size. */
const bytes = 4 * 2 ** 20;
const timeLimitMs = 20_000;

test.each([
  ['debug lines before a trace line', { traced: 1, printed: 3, waits: 0 }],
  ['one line without an end', { traced: 0, printed: 1, waits: 0 }],
  ['lines without a time', { traced: 1, printed: 0, waits: 0 }],
  ['near misses of trace lines', { traced: 1, printed: 3, waits: 0 }],
  ['goroutines', { traced: 0, printed: 3, waits: 4 }],
  ['near misses of stacks', { traced: 0, printed: 2, waits: 0 }],
  ['a long goroutine state', { traced: 0, printed: 0, waits: 0 }],
] as const)(
  'a large log is read within the time limit: %s',
  async (shape, expected) => {
    const log = largeLogs[shape](bytes);
    const found = {
      traced: readTrace(log).length,
      printed: printedAt(new Map([['n1', log]]), 'n1', 1e9).length,
      waits: waitsIn(log).length,
    };
    const isOwn = hasFreeFormLines(log);
    // Jest can only enforce the time limit on a test that yields.
    await sleep(0);
    expect({ ...found, isOwn }).toEqual({ ...expected, isOwn: expected.printed > 0 });
  },
  timeLimitMs,
);

test('reports a deeply nested field as a problem of its trace line', () => {
  const nested = '['.repeat(100_000) + ']'.repeat(100_000);
  const lines: number[] = [];
  expect(readTrace(`{"raft":"leader","term":${nested}}\n`, (at) => lines.push(at))).toEqual([]);
  expect(lines).toEqual([1]);
});
