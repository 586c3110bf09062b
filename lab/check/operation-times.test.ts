import { expect, test } from '@jest/globals';
import { isClientEvent, pairOperations } from '../formats/history/operations.ts';
import { operationTimes } from './operation-times.ts';
import { RunBuilder } from './testdata/run-builder.ts';

/**
 * Returns the formatted times of a write that ends at 12.3 s, and of a read that starts `laterMs` after it.
 */
function timesOf(laterMs: number): string[] {
  const began = 12_300 + laterMs;
  const { history } = new RunBuilder()
    .write('a', { process: 0, key: 'x', node: 'n1', from: 12_290, to: 12_300 })
    .read('a', { process: 1, key: 'x', node: 'n1', from: began, to: began + 5 })
    .build();
  const operations = pairOperations(history.filter(isClientEvent));
  const text = operationTimes(operations);
  return operations.flatMap(({ startNs, endNs }) => [text(startNs), text(endNs)]);
}

test('shows milliseconds', () => {
  expect(timesOf(1)).toEqual(['12.290 s', '12.300 s', '12.301 s', '12.306 s']);
});

test('shows more decimals if the order of two operations would otherwise be lost', () => {
  expect(timesOf(0.02)).toEqual(['12.29000 s', '12.30000 s', '12.30002 s', '12.30502 s']);
});
