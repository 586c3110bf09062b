import { expect, test } from '@jest/globals';
import type { Call, LogEntry, RpcResponse } from '../formats/history/rpc.ts';
import { ProtocolEvents } from './protocol-events.ts';

/** Returns a function that passes on one RPC, and lists the events of its request and its response. */
function observe() {
  const events = new ProtocolEvents();
  return (from: string, to: string, call: Call, response: RpcResponse): string[] =>
    [
      { time: 0, from, to, id: 1, call },
      { time: 0, re: 1, answer: response },
    ]
      .flatMap((line) => events.see(line))
      .map(({ node, name }) => `${node}:${name}`);
}

const vote = { type: 'RequestVote', term: 1, lastLogIndex: 0, lastLogTerm: 0 } as const;
const append = (entries: LogEntry[], leaderCommit = 0): Call => ({
  type: 'AppendEntries',
  term: 1,
  prevLogIndex: 0,
  prevLogTerm: 0,
  entries,
  leaderCommit,
});
const ok = { term: 1, success: true };

test('each change of role is one event, and a pre-vote is none', () => {
  const rpc = observe();
  expect(rpc('a', 'b', { ...vote, preVote: true }, { term: 0, voteGranted: true })).toEqual([]);
  expect(rpc('a', 'b', vote, { term: 1, voteGranted: true })).toEqual(['a:campaigns', 'b:votes']);
  expect(rpc('c', 'a', vote, { term: 1, voteGranted: false })).toEqual(['c:campaigns']);
  expect(rpc('a', 'c', vote, { term: 1, voteGranted: false })).toEqual([]);
  expect(rpc('a', 'c', append([]), ok)).toEqual(['a:is-elected', 'c:steps-down']);
  expect(rpc('a', 'c', append([]), ok)).toEqual([]);
});

test('entries and commits are events only when they are new', () => {
  const rpc = observe();
  const entry = { term: 1 };
  const change = { term: 1, configuration: { voters: ['a'], learners: [] } };
  rpc('a', 'b', append([]), ok);
  expect(rpc('a', 'b', append([change]), ok)).toEqual([
    'a:appends',
    'a:appends-configuration',
    'b:acknowledges',
  ]);
  expect(rpc('a', 'c', append([change], 1), { term: 1, success: false })).toEqual(['a:commits', 'c:rejects']);
  expect(rpc('a', 'c', append([change, entry], 1), ok)).toEqual(['a:appends', 'c:acknowledges']);
});

test('a snapshot is installed with its last chunk, unless the follower has a later term', () => {
  const rpc = observe();
  const chunk = {
    type: 'InstallSnapshot',
    term: 1,
    lastIncludedIndex: 5,
    lastIncludedTerm: 1,
    offset: 0,
    data: '',
    done: true,
  } as const;
  rpc('a', 'b', append([]), ok);
  expect(rpc('a', 'b', { ...chunk, done: false }, { term: 1 })).toEqual(['a:sends-snapshot']);
  expect(rpc('a', 'b', chunk, { term: 1 })).toEqual(['a:sends-snapshot', 'b:installs-snapshot']);
  expect(rpc('a', 'c', chunk, { term: 2 })).toEqual(['a:sends-snapshot']);
});
