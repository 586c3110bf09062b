import { expect, test } from '@jest/globals';
import { HeardLog } from './heard-log.ts';

test('a command is the same if its fields come in another order', () => {
  const log = new HeardLog();
  const hear = (command: unknown) =>
    log.hear(
      {
        ...{ type: 'AppendEntries', term: 2, prevLogIndex: 0, prevLogTerm: 0, leaderCommit: 0 },
        entries: [{ term: 2, command }],
      },
      true,
    );
  expect(hear({ put: { key: 'x', value: [1, 2] }, id: 7 })).toBeUndefined();
  expect(hear({ id: 7, put: { value: [1, 2], key: 'x' } })).toBeUndefined();
  expect(hear({ id: 7, put: { value: [2, 1], key: 'x' } })).toEqual({ index: 1, term: 2 });
});
