import { expect, test } from '@jest/globals';
import { attemptLog } from './attempt-log.ts';

const logOf = (...lines: readonly (readonly [seconds: number, text: string])[]): string =>
  lines.map(([seconds, text]) => `${`${seconds.toFixed(3)} s`.padStart(11)}  ${text}\n`).join('');
const start = (incarnation: number): string => `--- life ${incarnation} of n1 begins ---`;

test('keeps only the incarnations of the attempt, with the times of its transcript', () => {
  const log = logOf(
    [0, start(1)],
    [1, 'earlier'],
    [20, start(2)],
    [20.5, 'before'],
    [21, start(3)],
    [22, 'after'],
  );
  expect(attemptLog(log, [10, 1_010])).toBe(
    logOf([0.01, start(1)], [0.51, 'before'], [1.01, start(2)], [2.01, 'after']),
  );
  expect(attemptLog(log, [])).toBe('');
});

test('keeps the whole output of a cluster that does not mark incarnations', () => {
  expect(attemptLog('plain\n', [0])).toBe('plain\n');
});

test('keeps both ends of a long output', () => {
  const log =
    logOf([0, start(1)], [0, 'first']) + logOf([1, 'x'.repeat(100)]).repeat(50_000) + logOf([2, 'last']);
  const kept = attemptLog(log, [0]);
  expect(kept.length).toBeLessThan(600_000);
  expect(kept).toMatch(/first\n.*\[raft-lab\].*last\n$/s);
});
