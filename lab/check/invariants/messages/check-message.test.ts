import { describe, expect, test } from '@jest/globals';
import type { RpcResponse, AppendEntries, Call, RequestVote } from '../../../formats/history/rpc.ts';
import { checkMessage } from './check-message.ts';
import { MessageIndex, type IndexedMessage } from './message-index.ts';

const appendOf = (command?: unknown): AppendEntries => ({
  type: 'AppendEntries',
  term: 1,
  prevLogIndex: 0,
  prevLogTerm: 0,
  entries: [{ term: 1, command }],
  leaderCommit: 0,
});
const voteRequest = (term: number, lastLogIndex: number): RequestVote => ({
  type: 'RequestVote',
  term,
  lastLogIndex,
  lastLogTerm: lastLogIndex,
});

/** Sets up a message index in which n1 has sent one entry as the leader. */
function leader() {
  const index = new MessageIndex({ isTracked: (node) => node === 'n1', voterConfigs: [], initialEntries: 0 });
  const node = index.node('n1');
  const rules: string[] = [];
  const check = (message: IndexedMessage): void => {
    rules.push(...checkMessage(index, message).map(({ rule }) => rule));
  };
  /** Adds a request to the index and checks it. Returns a function that adds and checks its response. */
  const send = (from: string, to: string, request: Call) => {
    const message = index.addRequest({ from, to, request, timeNs: 0 });
    check(message);
    return (response: RpcResponse) => check(index.addResponse(message.exchange, { response, timeNs: 0 }));
  };
  const respond = send('n1', 'n2', appendOf());
  return { node, rules, send, acknowledge: () => respond({ term: 1, success: true }) };
}

describe('a leader that has replicated an entry', () => {
  test.each([
    [1, []],
    [0, ['leader-appends-only']],
  ])('and then requests votes with a log of %i entries violates %j', (last, expected) => {
    const { rules, send, acknowledge } = leader();
    acknowledge();
    send('n1', 'n2', voteRequest(2, last));
    expect(rules).toEqual(expected);
  });

  test('must not vote for a candidate without that entry', () => {
    const { rules, send, acknowledge } = leader();
    acknowledge();
    send('n3', 'n1', voteRequest(2, 0))({ term: 2, voteGranted: true });
    expect(rules).toEqual(['votes-for-newer-logs']);
  });

  test('may lose it in a restart, even if the acknowledgement arrives after the restart', () => {
    const { node, rules, send, acknowledge } = leader();
    node.restarted();
    acknowledge();
    send('n1', 'n2', voteRequest(2, 0));
    expect(rules).toEqual([]);
  });
});

describe('a candidate that has lost its election to n3', () => {
  const heartbeat: AppendEntries = { ...appendOf(), term: 2, prevLogIndex: 1, prevLogTerm: 1, entries: [] };
  const withEntry: AppendEntries = { ...heartbeat, entries: [{ term: 2 }] };

  test.each([
    ['the leader', 'n3', heartbeat, []],
    ['the leader, whose log has grown since', 'n3', withEntry, []],
    ['another candidate', 'n2', heartbeat, ['one-vote-a-term']],
    ['another candidate with a shorter log', 'n2', withEntry, ['one-vote-a-term', 'votes-for-newer-logs']],
  ])('and grants a delayed vote request of %s', (_, candidate, append, expected) => {
    const { rules, send } = leader();
    send('n1', 'n2', voteRequest(2, 1));
    send('n3', 'n1', append)({ term: 2, success: true });
    send(candidate, 'n1', voteRequest(2, 1))({ term: 2, voteGranted: true });
    expect(rules).toEqual(expected);
  });

  test('must not vote twice in a later term, even for n3', () => {
    const { rules, send } = leader();
    send('n3', 'n1', heartbeat)({ term: 2, success: true });
    send('n1', 'n2', voteRequest(3, 1));
    send('n3', 'n1', voteRequest(3, 1))({ term: 3, voteGranted: true });
    expect(rules).toEqual(['one-vote-a-term']);
  });
});

test.each([
  [{ id: 7, put: { value: [1, 2], key: 'x' } }, []],
  [{ id: 7, put: { value: [2, 1], key: 'x' } }, ['log-matching']],
])('ignores the order of fields when a command is sent again: %j violates %j', (command, expected) => {
  const { rules, send } = leader();
  const second = { prevLogIndex: 1, prevLogTerm: 1 };
  send('n1', 'n2', { ...appendOf({ put: { key: 'x', value: [1, 2] }, id: 7 }), ...second });
  send('n1', 'n3', { ...appendOf(command), ...second });
  expect(rules).toEqual(expected);
});
