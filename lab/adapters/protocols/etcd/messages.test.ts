import { expect, test } from '@jest/globals';
import type { RpcResponse, Call } from '../../../formats/history/rpc.ts';
import { readResponse, readCall, writeResponse, writeCall } from './messages.ts';
import { readMessage, writeMessage, type RaftpbMessage } from './raftpb.ts';

const sent = (message: Partial<RaftpbMessage> | undefined) => readMessage(writeMessage(message ?? {}));
const position = { prevLogIndex: 5, prevLogTerm: 2, leaderCommit: 4 };
const append: Call = {
  type: 'AppendEntries',
  term: 3,
  ...position,
  entries: [
    { term: 2, command: null, kind: 1, own: 'n6\xff' },
    { term: 3, command: { data: 'x = one\xff' } },
  ],
};
const vote: Call = { type: 'RequestVote', term: 3, lastLogIndex: 7, lastLogTerm: 2, transfer: true };
const preVote: Call = { type: 'RequestVote', term: 3, lastLogIndex: 7, lastLogTerm: 2, preVote: true };

test.each<[string, Call, RpcResponse]>([
  ['a vote', vote, { term: 3, voteGranted: true }],
  ['a pre-vote', preVote, { term: 3, voteGranted: true }],
  ['a rejected pre-vote', preVote, { term: 5, voteGranted: false }],
  ['entries', append, { term: 3, success: true, matchIndex: 7 }],
  ['rejected entries', append, { term: 3, success: false }],
])('round-trips the RPC and the response for %s', (_, call, response) => {
  const request = sent(writeCall(call, false));
  expect(readCall(request)).toEqual(call);
  expect(readResponse(sent(writeResponse(request, response)), call, false)).toMatchObject(response);
});

test('a response matches only an RPC with the same term and log position', () => {
  const response = sent(writeResponse(sent(writeCall(append, false)), { term: 3, success: false }));
  expect(readResponse(response, { ...append, prevLogIndex: 6 }, false)).toBeUndefined();
  expect(readResponse(response, { ...append, term: 4 }, false)).toBeUndefined();
  const voted = sent(writeResponse(sent(writeCall(vote, false)), { term: 3, voteGranted: true }));
  expect(readResponse(voted, { ...vote, term: 2 }, false)).toBeUndefined();
});

test('a member with a higher term rejects a heartbeat with an append response', () => {
  const heartbeat: Call = { ...append, entries: [] };
  const ahead = sent({ type: 4, term: 8 });
  expect(readResponse(ahead, heartbeat, true)).toEqual({ term: 8, success: false });
});
