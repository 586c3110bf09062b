import { expect, test } from '@jest/globals';
import type { MessageLine } from '../../formats/history/messages.ts';
import { resultOf } from '../testdata/results.ts';
import { RunBuilder } from '../testdata/run-builder.ts';
import { repeatedAppend, withRepeatedAppend } from './repeated-append.ts';

const facts = new RunBuilder().allUp(1).status(10_000, 'n2', { snapshotIndex: 9 }).build();
const evidence = { summary: '', events: [facts.history.findIndex(({ f }) => f === 'status')] };

type Exchange = (id: number) => readonly [prevLogIndex: number, success: boolean];

/** Sixty appends from n1 to n2, ten in each second. */
function appends(startS: number, exchange: Exchange): MessageLine[] {
  return Array.from({ length: 60 }, (_, id): MessageLine[] => {
    const [time, [prevLogIndex, success]] = [startS * 1e9 + id * 1e8, exchange(id)];
    const call = { type: 'AppendEntries', term: 2, prevLogIndex, prevLogTerm: 1, leaderCommit: 0 } as const;
    return [
      { time, from: 'n1', to: 'n2', id, call: { ...call, entries: [] } },
      { time, re: id, answer: { term: 2, success } },
    ];
  }).flat();
}

test.each<[string, number, Exchange, number | undefined]>([
  ['one request', 6, () => [6, false], 60],
  ['two requests in turn', 6, (id) => [6 + (id % 2), false], 30],
  ['accepted requests in between', 6, (id) => (id % 2 === 0 ? [0, true] : [6, false]), 30],
  ['a late repair', 6, (id) => [6, id === 59], 59],
  ['a search for a match', 6, (id) => [70 - id, false], undefined],
  ['a series before the failure', 0, () => [6, false], undefined],
  ['a series after the failure', 11, () => [6, false], undefined],
])('counts the rejections with %s', (_, startS, exchange, rejections) => {
  const messages = appends(startS, exchange);
  expect(repeatedAppend({ ...facts, messages }, evidence)?.rejections).toBe(rejections);
});

test('only a liveness failure shows the request', () => {
  const stalled = { ...facts, messages: appends(6, () => [6, false]) };
  const detailsOf = (concern: 'safety' | 'liveness') =>
    withRepeatedAppend(stalled, { ...resultOf('any', 'fail', concern), evidence: [evidence] }).evidence?.[0]
      ?.details;
  expect(detailsOf('liveness')?.join()).toMatch(/prevLogIndex 6.*snapshot.* 9/);
  expect(detailsOf('safety')).toBeUndefined();
});
