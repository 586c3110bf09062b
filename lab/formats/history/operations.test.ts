import { describe, expect, test } from '@jest/globals';
import { RunBuilder } from '../../check/testdata/run-builder.ts';
import { pairOperations } from './operations.ts';
import { expectGolden } from '../../support/testing/golden.ts';
import { messageOf } from '../../support/lab-error.ts';

describe('pairing invocations with completions', () => {
  test('returns operations in invocation order, regardless of completion order', () => {
    const { history } = new RunBuilder()
      .write('a', { process: 0, from: 1, to: 9 })
      .read('a', { process: 1, from: 2, to: 3 })
      .write('b', { process: 2, from: 4, to: 5, outcome: 'fail' })
      .write('c', { process: 3, from: 6, to: 7, outcome: 'info' })
      .write('d', { process: 4, from: 8, to: 8, outcome: 'open' })
      .build();
    const operations = pairOperations(history);
    expect(operations.map(({ process, outcome }) => `${process} ${outcome}`)).toEqual([
      '0 ok',
      '1 ok',
      '2 fail',
      '3 info',
      '4 info',
    ]);
    expect(operations.map(({ endNs }) => endNs / 1e6)).toEqual([9, 3, 5, 7, Infinity]);
  });

  const { history: writeThenRead } = new RunBuilder()
    .write('a', { process: 0, from: 1, to: 2 })
    .read('a', { process: 1, from: 3, to: 4 })
    .build();
  const oneProcess = writeThenRead.map((event) => (event.process === 1 ? { ...event, process: 0 } : event));

  const malformed = [
    [
      'a second invocation by a process',
      new RunBuilder().write('a', { process: 0, from: 1, to: 9 }).write('b', { process: 0, from: 2, to: 10 })
        .history,
      2,
    ],
    [
      'a process number that is reused after an info',
      new RunBuilder()
        .write('a', { process: 0, from: 1, to: 2, outcome: 'info' })
        .write('b', { process: 0, from: 3, to: 4 }).history,
      3,
    ],
    ['a completion without an invocation', writeThenRead.slice(1), 2],
    ['a completion of a different operation', [...oneProcess.slice(0, 1), ...oneProcess.slice(3)], 4],
  ] as const;

  test.each(malformed)('rejects %s', (_, history, line) => {
    expect(() => pairOperations(history)).toThrow(new RegExp(`line ${line}: process 0\\b`));
  });

  test('explains each kind of malformed history', () => {
    const messages = malformed.map(([name, history]) => {
      try {
        return `${name}: accepted ${pairOperations(history).length} operations\n`;
      } catch (error) {
        return `${name}: ${messageOf(error)}\n`;
      }
    });
    expectGolden(messages.join(''), new URL('testdata/pairing-errors.txt', import.meta.url));
  });
});
