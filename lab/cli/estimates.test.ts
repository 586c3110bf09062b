import { expect, test } from '@jest/globals';
import { estimatePrinter } from './estimates.ts';

test('an estimate is printed at once, and revised only after a while and by much', () => {
  const lines: string[] = [];
  let nowMs = 0;
  const { estimates, onEstimate } = estimatePrinter(
    (line) => lines.push(line),
    () => nowMs,
  );
  for (const [at, total] of [
    [20, 300],
    [30, 600],
    [80, 330],
    [90, 420],
  ] as const) {
    nowMs = at * 1_000;
    onEstimate((total - at) * 1_000);
  }
  expect(estimates).toEqual([
    { atMs: 20_000, totalMs: 300_000 },
    { atMs: 90_000, totalMs: 420_000 },
  ]);
  expect(lines).toEqual([expect.stringContaining('5 min'), expect.stringContaining('7 min')]);
});
