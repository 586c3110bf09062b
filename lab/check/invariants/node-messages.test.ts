/** A leader is held to the entries that it has sent, where its disk cannot take them from it. */
import { expect, test } from '@jest/globals';
import type { RequestVote } from '../../formats/history/rpc.ts';
import { NodeMessages } from './node-messages.ts';

const append = {
  type: 'AppendEntries',
  ...{ term: 1, prevLogIndex: 0, prevLogTerm: 0, entries: [{ term: 1 }], leaderCommit: 0 },
} as const;
const request = (term: number, lastLogIndex: number): RequestVote => ({
  ...{ type: 'RequestVote', term, lastLogIndex, lastLogTerm: lastLogIndex },
});

function leader(): { readonly messages: NodeMessages; readonly broken: string[] } {
  const broken: string[] = [];
  const messages = new NodeMessages('n1', [], { upTo: 0 }, (rule) => broken.push(rule));
  messages.keepsOwnEntries = true;
  messages.calls(append);
  return { messages, broken };
}

test.each([
  [1, []],
  [0, ['leader-appends-only']],
])('it asks for votes with them: a log of %i entries breaks %j', (last, rules) => {
  const { messages, broken } = leader();
  messages.answers('n2', append, { term: 1, success: true });
  messages.calls(request(2, last));
  expect(broken).toEqual(rules);
});

test('it votes for nobody who lacks them', () => {
  const { messages, broken } = leader();
  messages.answers('n2', append, { term: 1, success: true });
  messages.answered('n3', request(2, 0), { term: 2, voteGranted: true }, messages.known);
  expect(broken).toEqual(['votes-for-newer-logs']);
});

test('a restart may cost it what was not on disk yet, also if an acknowledgement arrives only then', () => {
  const { messages, broken } = leader();
  messages.restarted();
  messages.answers('n2', append, { term: 1, success: true });
  messages.calls(request(2, 0));
  expect(broken).toEqual([]);
});
