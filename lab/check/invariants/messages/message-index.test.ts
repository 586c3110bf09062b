import { expect, test } from '@jest/globals';
import type { MessageLine } from '../../../formats/history/messages.ts';
import type { AppendEntries } from '../../../formats/history/rpc.ts';
import { MessageIndex } from './message-index.ts';

/**
 * Returns an AppendEntries request from the leader of `term`. `terms` lists the terms of the request's
 * entries, and `previous` is the log entry that precedes them.
 */
function append(
  id: number,
  from: string,
  term: number,
  previous: readonly [index: number, term: number],
  ...terms: number[]
): MessageLine {
  const entries = terms.map((entryTerm) => ({ term: entryTerm, command: `"v${id}"` }));
  const [prevLogIndex, prevLogTerm] = previous;
  const call: AppendEntries = {
    type: 'AppendEntries',
    term,
    prevLogIndex,
    prevLogTerm,
    entries,
    leaderCommit: 0,
  };
  return { time: id, id, from, to: 'n3', call };
}

const success = (id: number, time: number): MessageLine => ({
  time,
  re: id,
  answer: { term: 1, success: true },
});

test('pairs each request with all its responses, and ignores a response to an unknown request', () => {
  const { exchanges, messages } = MessageIndex.of([
    append(1, 'n1', 1, [0, 0]),
    append(2, 'n1', 1, [0, 0]),
    success(1, 3),
    success(9, 4),
    success(1, 5),
  ]);
  expect(exchanges.map(({ responses }) => responses.map(({ timeNs }) => timeNs))).toEqual([[3, 5], []]);
  expect(messages.map(({ timeNs }) => timeNs)).toEqual([1, 2, 3, 5]);
});

test('exchanges and entries end at a gap in the capture, but the list of messages does not', () => {
  const index = MessageIndex.of([
    append(1, 'n1', 1, [0, 0], 1),
    { time: 2, unheard: 'restart' },
    success(1, 3),
    append(4, 'n1', 1, [1, 1], 1),
  ]);
  expect(index.gapNs).toBe(2);
  expect(index.exchanges).toMatchObject([{ timeNs: 1, responses: [] }]);
  expect(index.entries.at({ index: 2, term: 1 })).toBeUndefined();
  expect(index.messages).toHaveLength(3);
});

test('rebuilds a log from its last entry, leaving out entries that were overwritten', () => {
  const { entries } = MessageIndex.of([append(1, 'n2', 1, [0, 0], 1, 1), append(2, 'n1', 2, [1, 1], 2, 2)]);
  expect(entries.logUpTo({ index: 3, term: 2 }, 0)).toMatchObject([
    { index: 1, term: 1, sender: 'n2' },
    { index: 2, term: 2, sender: 'n1' },
    { index: 3, term: 2, sender: 'n1' },
  ]);
  expect(entries.logUpTo({ index: 3, term: 2 }, 2)).toHaveLength(1);
});

test('a leader that sends an entry of an earlier term is not its creator', () => {
  const { entries } = MessageIndex.of([append(1, 'n1', 2, [0, 0], 1, 2)]);
  expect(entries.logUpTo({ index: 2, term: 2 }, 0)?.map(({ isSendersOwn }) => isSendersOwn)).toEqual([
    false,
    true,
  ]);
});

test('cannot rebuild a log of which an entry was never sent', () => {
  const { entries } = MessageIndex.of([append(1, 'n1', 1, [1, 1], 1)]);
  expect(entries.logUpTo({ index: 2, term: 1 }, 0)).toBeUndefined();
  expect(entries.logUpTo({ index: 2, term: 1 }, 1)).toHaveLength(1);
});
