import { expect, test } from '@jest/globals';
import { packedData } from '../packed-data.ts';
import { largeRun } from '../testdata/large-run.ts';
import { timelineData } from '../timeline-data.ts';
import { indexOperations } from './index-operations.ts';
import { unpackedData } from './unpack.ts';

const run = largeRun(3_000);
const data = timelineData(run, []);
const { operations } = await unpackedData(packedData(data));
const index = indexOperations(operations, data.lanes);
const all = [...operations.from.keys()];
const startOf = (at: number): number => operations.from[at] ?? 0;
const endOf = (at: number): number => operations.to[at] ?? 0;
const [fromUs, toUs] = [1_000_000, 1_200_000];

test('inLane finds every operation that overlaps the time range', () => {
  const found = Array.from({ length: data.lanes }, (_, lane) => [...index.inLane(lane, fromUs, toUs)]);
  const expected = all.filter((at) => endOf(at) >= fromUs && startOf(at) <= toUs);
  expect(expected.length).toBeGreaterThan(100);
  expect(found.flat().toSorted((a, b) => a - b)).toEqual(expected);
  expect(found.every((indexes, lane) => indexes.every((at) => operations.lane[at] === lane))).toBe(true);
});

test('endsIn counts operations by completion time, including the last operation of the run', () => {
  const parts = [...index.endsIn(0, fromUs, toUs, 4)];
  const succeeded = all.filter((at) => operations.outcome[at] === 0);
  const within = (from: number, to: number) =>
    succeeded.filter((at) => endOf(at) >= from && endOf(at) < to).length;
  expect(parts.slice(0, 3)).toEqual(
    [0, 1, 2].map((part) => within(fromUs + part * 50_000, fromUs + (part + 1) * 50_000)),
  );
  const lastUs = Math.max(...succeeded.map(endOf));
  expect([...index.endsIn(0, 0, lastUs, 7)].reduce((sum, count) => sum + count, 0)).toBe(succeeded.length);
});

test('withLines finds an operation by the history line of its invocation or of its completion', () => {
  const [invoked, completed] = [operations.line[70] ?? 0, operations.endLine[20] ?? 0];
  expect(index.withLines(new Set([invoked, completed]))).toEqual([20, 70]);
});
