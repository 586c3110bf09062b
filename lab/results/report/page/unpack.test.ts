import { expect, test } from '@jest/globals';
import type { Facts } from '../../../check/facts/facts.ts';
import { packedData } from '../packed-data.ts';
import { largeRun } from '../testdata/large-run.ts';
import { smallRun } from '../testdata/small-run.ts';
import { timelineData, type TimelineData } from '../timeline-data.ts';
import { unpackedData } from './unpack.ts';

const dataOf = (run: Facts): TimelineData => timelineData(run, []);

test('the page script unpacks the packed data', async () => {
  const data = dataOf(smallRun({ stale: true }));
  expect(await unpackedData(packedData(data))).toMatchObject(data);
});

test('an operation is packed into fewer than 17 characters', () => {
  const data = dataOf(largeRun(5_000));
  const operations = data.operations.from.length;
  expect(operations).toBeGreaterThan(4_500);
  // A report with 100,000 operations must fit into 2 MB, including the page itself and the node output.
  expect(packedData(data).length / operations).toBeLessThan(17);
});
