import { expect, test } from '@jest/globals';
import type { RpcResponse, Call } from '../../formats/history/rpc.ts';
import { isSetup, Transcript, transcriptEntryOf, type TranscriptEntry } from './transcript.ts';

test('shows only the last heartbeat of the node to each peer', () => {
  const transcript = new Transcript();
  const say = (atMs: number, to: string, topic: TranscriptEntry['topic']): void =>
    void transcript.add({ atMs, from: 'n1', to, says: `commit ${atMs}`, kind: 'call', topic });
  say(1, 'n2', 'heartbeat');
  say(2, 'n3', 'heartbeat');
  say(3, 'n2', 'entries');
  say(4, 'n2', 'heartbeat');
  expect(transcript.lines.map(({ atMs }) => atMs)).toEqual([2, 3, 4]);
});

test('shows every heartbeat of a fake leader that differs from the one before', () => {
  const transcript = new Transcript();
  for (const [atMs, says] of ['after 0', 'after 0', 'after 3', 'after 3', 'after 3'].entries())
    transcript.add({ atMs, from: 'n2', to: 'n1', says, kind: 'call', topic: 'heartbeat' });
  expect(transcript.lines.map(({ atMs }) => atMs)).toEqual([0, 2, 4]);
});

test('marks an overwrite and the entries that it replaces, and keeps both and a restart in a long transcript', () => {
  const transcript = new Transcript();
  const append = (atMs: number, from: string, to: string, prevLogIndex: number, terms: number[]): void => {
    const entries = terms.map((term) => ({ term, command: null }));
    const call = {
      type: 'AppendEntries',
      term: 30,
      prevLogIndex,
      prevLogTerm: 20,
      leaderCommit: 0,
      entries,
    } as const;
    transcript.add({ atMs, ...transcriptEntryOf(from, to, call) }, { call });
  };
  append(1, 'n2', 'n1', 0, [20]);
  append(2, 'n2', 'n1', 0, [20, 20, 20]);
  append(3, 'n3', 'n1', 1, [30]);
  append(4, 'n3', 'n1', 1, [30, 30]);
  transcript.add({ atMs: 5, from: 'n1', to: 'n1', says: 'a restart', kind: 'event', topic: 'entries' });
  expect(transcript.lines.filter(isSetup).map(({ atMs }) => atMs)).toEqual([2, 3, 5]);
  for (let index = 3; index < 1_000; index += 1) append(index + 3, 'n1', 'n5', index, [31]);
  expect(transcript.lines.length).toBeLessThan(500);
  expect(transcript.lines.slice(0, 2).map(({ atMs }) => atMs)).toEqual([2, 3]);
  expect(transcript.lines.filter(isSetup).map(({ atMs }) => atMs)).toEqual([2, 3, 5]);
});

test('shows pre-votes only if no other message follows them', () => {
  const transcript = new Transcript();
  const say = (atMs: number, call: Call, response?: RpcResponse): void =>
    void transcript.add({ atMs, ...transcriptEntryOf('n1', 'n2', call, response) });
  const vote = { type: 'RequestVote', term: 2, lastLogIndex: 0, lastLogTerm: 0 } as const;
  say(1, { ...vote, preVote: true });
  say(2, { ...vote, preVote: true }, { term: 2, voteGranted: true });
  say(3, vote);
  expect(transcript.lines.map(({ atMs }) => atMs)).toEqual([3]);
  say(4, { ...vote, preVote: true });
  say(5, { ...vote, preVote: true }, { term: 2, voteGranted: false });
  expect(transcript.lines.map(({ atMs }) => atMs)).toEqual([3, 4, 5]);
});
