import { expect, test } from '@jest/globals';
import type { Answer, Call } from '../../../formats/history/rpc.ts';
import { hashicorpRaft } from './hashicorp-raft.ts';

const names = new Map([
  ['n1', 'n1:7001'],
  ['n2', 'n2:7002'],
]);
const ends = { from: 'n2', to: 'n1' };
const opened = (firstByte?: number) => {
  const wire = hashicorpRaft(names, {
    library: 'hashicorp-raft',
    ...(firstByte !== undefined && { firstByte }),
  });
  return wire.open(ends);
};
const append: Call = {
  ...{ type: 'AppendEntries', term: 7, prevLogIndex: 2, prevLogTerm: 5, leaderCommit: 2 },
  entries: [
    { term: 6, command: null, kind: 1 },
    { term: 6, configuration: { voters: ['n1', 'n2'], learners: [] } },
    { term: 7, command: { data: 'a\xff'.repeat(40_000), extensions: '' } },
  ],
};

/** The vote request of a node on hashicorp/raft 1.7.3, byte by byte as its transport wrote it. */
const recorded = Buffer.from(
  'BIakQWRkcq8xMjcuMC4wLjE6MjQ1MDGiSUSibjGsTGFzdExvZ0luZGV4AatMYXN0TG9nVGVybQGvUHJvdG9jb2xWZXJzaW9uA6RUZXJtAg==',
  'base64',
);

test('a call that the library itself has written is read', () => {
  expect(opened().readCalls(recorded)).toMatchObject([
    { id: 1, call: { type: 'RequestVote', term: 1, lastLogIndex: 1, lastLogTerm: 1, preVote: true } },
  ]);
});

test('calls and answers come through whole, in whatever pieces they arrive', () => {
  const [caller, callee] = [opened(1), opened(1)];
  const bytes = caller.writeCall(4, append, false) ?? Buffer.of();
  const read = [0, 1, 2, 30_000, bytes.length].flatMap((from, at, cuts) =>
    callee.readCalls(bytes.subarray(from, cuts[at + 1] ?? bytes.length)),
  );
  expect(read).toEqual([{ id: 1, call: append, bytes }]);
  const answer: Answer = { term: 7, success: true };
  expect(caller.readAnswers(callee.writeAnswer(1, answer))).toMatchObject([{ re: 4, answer }]);
});

test('answers keep the order of their calls, since nothing else tells to which they belong', () => {
  const [caller, callee] = [opened(), opened()];
  for (const id of [1, 2]) callee.readCalls(caller.writeCall(id, append, false) ?? Buffer.of());
  expect(callee.writeAnswer(2, { term: 7, success: true })).toHaveLength(0);
  const both = caller.readAnswers(callee.writeAnswer(1, { term: 9, success: false }));
  expect(both).toMatchObject([
    { re: 1, answer: { term: 9, success: false } },
    { re: 2, answer: { term: 7, success: true } },
  ]);
});

test('a heartbeat says nothing of the log', () => {
  const [read] = opened().readCalls(opened().writeCall(1, append, true) ?? Buffer.of());
  expect(read?.call).toMatchObject({ term: 7, prevLogIndex: 0, entries: [], leaderCommit: 0 });
});

test('a connection that begins otherwise than the adapter says is refused, and the error names the byte', () => {
  const other = opened().writeCall(1, append, false) ?? Buffer.of();
  expect(() => opened(7).readCalls(other)).toThrow('byte 7');
});
