import { expect, test } from '@jest/globals';
import { tracesOfMessages } from '../../check/invariants/messages/message-traces.ts';
import type { Call } from './rpc.ts';
import { readMessages, compactRequest } from './messages.ts';

const vote: Call = { type: 'RequestVote', term: 1, lastLogIndex: 0, lastLogTerm: 0 };
const append: Call = {
  type: 'AppendEntries',
  term: 1,
  prevLogIndex: 0,
  prevLogTerm: 0,
  leaderCommit: 0,
  entries: [{ term: 1, command: { write: 'x', value: 'one' } }],
};
const messages = [
  { time: 1, from: 'n1', to: 'n2', id: 1, call: vote },
  { time: 2, re: 1, answer: { term: 1, voteGranted: true } },
  { time: 3, from: 'n1', to: 'n2', id: 2, call: compactRequest(append) },
  { time: 4, re: 2, answer: { term: 1, success: true } },
  { time: 5, beats: 12 },
  {
    time: 6,
    from: 'n1',
    to: 'n2',
    id: 3,
    call: { ...append, prevLogIndex: 1, entries: [], leaderCommit: 1 },
  },
];
const text = `${messages.map((message) => JSON.stringify(message)).join('\n')}\n`;

test('reads back the messages, and ignores a truncated last line', () => {
  expect(readMessages(`${text}{"time":7,"fr`)).toEqual({ passed: messages });
});

test('stops reading at the first invalid line', () => {
  const problem = expect.stringContaining('messages.jsonl, line 7');
  expect(readMessages(`${text}{"time":-1}\n${text}`)).toEqual({ passed: messages, problem });
});

test('truncates commands and drops implementation-specific fields', () => {
  const long = compactRequest({ ...append, hint: 'own', entries: [{ term: 1, command: 'x'.repeat(1_000) }] });
  expect(long).toEqual({ ...append, entries: [{ term: 1, command: `"${'x'.repeat(199)}` }] });
});

test('derives votes, entries and commits from messages alone', () => {
  const events = Object.fromEntries(
    [...tracesOfMessages(messages)].map(([node, trace]) => [node, trace.map(({ line }) => line)]),
  );
  const entry = { raft: 'append', index: 1, term: 1, command: '{"write":"x","value":"one"}' };
  expect(events).toEqual({
    n1: [
      { raft: 'vote', term: 1, vote: 'n1' },
      { raft: 'leader', term: 1 },
      entry,
      { raft: 'commit', term: 1, index: 1, entryTerm: 1 },
    ],
    n2: [{ raft: 'vote', term: 1, vote: 'n1' }, entry, { raft: 'ack', term: 1, index: 1 }],
  });
});
