import { expect, test } from '@jest/globals';
import type { Answer, Call } from '../../../formats/history/rpc.ts';
import { readAnswer, readCall, writeAnswer, writeCall } from './messages.ts';
import { readMessage, writeMessage, type Message } from './raftpb.ts';

const sent = (message: Partial<Message> | undefined) => readMessage(writeMessage(message ?? {}));
const place = { prevLogIndex: 5, prevLogTerm: 2, leaderCommit: 4 };
const append: Call = {
  ...{ type: 'AppendEntries', term: 3, ...place },
  entries: [
    { term: 2, command: null, kind: 1, own: 'n6\xff' },
    { term: 3, command: { data: 'x = one\xff' } },
  ],
};
const vote: Call = { type: 'RequestVote', term: 3, lastLogIndex: 7, lastLogTerm: 2, transfer: true };
const preVote: Call = { type: 'RequestVote', term: 3, lastLogIndex: 7, lastLogTerm: 2, preVote: true };

test.each<[string, Call, Answer]>([
  ['a vote', vote, { term: 3, voteGranted: true }],
  ['a pre-vote', preVote, { term: 3, voteGranted: true }],
  ['a pre-vote that is refused', preVote, { term: 5, voteGranted: false }],
  ['entries', append, { term: 3, success: true, matchIndex: 7 }],
  ['entries that are refused', append, { term: 3, success: false }],
])('%s and its answer come through whole', (_, call, answer) => {
  const asked = sent(writeCall(call, false));
  expect(readCall(asked)).toEqual(call);
  expect(readAnswer(sent(writeAnswer(asked, answer)), call, false)).toEqual(answer);
});

test('an answer belongs to the call of its term and its place', () => {
  const answer = sent(writeAnswer(sent(writeCall(append, false)), { term: 3, success: false }));
  expect(readAnswer(answer, { ...append, prevLogIndex: 6 }, false)).toBeUndefined();
  expect(readAnswer(answer, { ...append, term: 4 }, false)).toBeUndefined();
  const voted = sent(writeAnswer(sent(writeCall(vote, false)), { term: 3, voteGranted: true }));
  expect(readAnswer(voted, { ...vote, term: 2 }, false)).toBeUndefined();
});

test('a member that is ahead says so to a heartbeat, too', () => {
  const heartbeat: Call = { ...append, entries: [] };
  const ahead = sent({ type: 4, term: 8 });
  expect(readAnswer(ahead, heartbeat, true)).toEqual({ term: 8, success: false });
});
