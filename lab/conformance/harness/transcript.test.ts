import { expect, test } from '@jest/globals';
import type { Answer, Call } from '../../formats/history/rpc.ts';
import { Conversation, utteranceOf, type TranscriptEntry } from './transcript.ts';

test('of the heartbeats, the last between two nodes are shown', () => {
  const conversation = new Conversation();
  const say = (atMs: number, to: string, topic: TranscriptEntry['topic']): void =>
    conversation.add({ atMs, from: 'n1', to, says: `commit ${atMs}`, kind: 'call', topic });
  say(1, 'n2', 'heartbeat');
  say(2, 'n3', 'heartbeat');
  say(3, 'n2', 'entries');
  say(4, 'n2', 'heartbeat');
  expect(conversation.lines.map(({ atMs }) => atMs)).toEqual([2, 3, 4]);
});

test('pre-votes are shown only if nothing else follows them', () => {
  const conversation = new Conversation();
  const say = (atMs: number, call: Call, answer?: Answer): void =>
    conversation.add({ atMs, ...utteranceOf('n1', 'n2', call, answer) });
  const vote = { type: 'RequestVote', term: 2, lastLogIndex: 0, lastLogTerm: 0 } as const;
  say(1, { ...vote, preVote: true });
  say(2, { ...vote, preVote: true }, { term: 2, voteGranted: true });
  say(3, vote);
  expect(conversation.lines.map(({ atMs }) => atMs)).toEqual([3]);
  say(4, { ...vote, preVote: true });
  say(5, { ...vote, preVote: true }, { term: 2, voteGranted: false });
  expect(conversation.lines.map(({ atMs }) => atMs)).toEqual([3, 4, 5]);
});
