import { expect, test } from '@jest/globals';
import type { RpcResponse, Call } from '../../../formats/history/rpc.ts';
import { hashicorpRaft } from './hashicorp-raft.ts';

const names = new Map([
  ['n1', 'n1:7001'],
  ['n2', 'n2:7002'],
]);
const ends = { from: 'n2', to: 'n1' };
const opened = (firstByte?: number) => {
  const protocol = hashicorpRaft(names, {
    library: 'hashicorp-raft',
    ...(firstByte !== undefined && { firstByte }),
  });
  return protocol.open(ends);
};
const append: Call = {
  ...{ type: 'AppendEntries', term: 7, prevLogIndex: 2, prevLogTerm: 5, leaderCommit: 2 },
  entries: [
    { term: 6, command: null, kind: 1 },
    { term: 6, configuration: { voters: ['n1', 'n2'], learners: [] } },
    { term: 7, command: { data: 'a\xff'.repeat(40_000), extensions: '' } },
  ],
};

/** A vote request recorded from the transport of hashicorp/raft 1.7.3. */
const recorded = Buffer.from(
  'BIakQWRkcq8xMjcuMC4wLjE6MjQ1MDGiSUSibjGsTGFzdExvZ0luZGV4AatMYXN0TG9nVGVybQGvUHJvdG9jb2xWZXJzaW9uA6RUZXJtAg==',
  'base64',
);

test('parses an RPC that the real library wrote', () => {
  expect(opened().readCalls(recorded)).toMatchObject([
    { id: 1, call: { type: 'RequestVote', term: 1, lastLogIndex: 1, lastLogTerm: 1, preVote: true } },
  ]);
});

test('round-trips RPCs and responses, regardless of chunk boundaries', () => {
  const [caller, callee] = [opened(1), opened(1)];
  const bytes = caller.writeCall(4, append, false) ?? Buffer.of();
  const read = [0, 1, 2, 30_000, bytes.length].flatMap((from, at, cuts) =>
    callee.readCalls(bytes.subarray(from, cuts[at + 1] ?? bytes.length)),
  );
  expect(read).toEqual([{ id: 1, call: append, bytes }]);
  const response: RpcResponse = { term: 7, success: true };
  expect(caller.readResponses(callee.writeResponse(1, response))).toMatchObject([{ re: 4, response }]);
});

test('writes responses in the order of their RPCs, because they carry no ID', () => {
  const [caller, callee] = [opened(), opened()];
  for (const id of [1, 2]) callee.readCalls(caller.writeCall(id, append, false) ?? Buffer.of());
  expect(callee.writeResponse(2, { term: 7, success: true })).toHaveLength(0);
  const both = caller.readResponses(callee.writeResponse(1, { term: 9, success: false }));
  expect(both).toMatchObject([
    { re: 1, response: { term: 9, success: false } },
    { re: 2, response: { term: 7, success: true } },
  ]);
});

test('a heartbeat carries no log position or entries', () => {
  const [read] = opened().readCalls(opened().writeCall(1, append, true) ?? Buffer.of());
  expect(read?.call).toMatchObject({ term: 7, prevLogIndex: 0, entries: [], leaderCommit: 0 });
});

test('rejects a connection that does not start with the adapter’s first byte, and names the byte', () => {
  const other = opened().writeCall(1, append, false) ?? Buffer.of();
  expect(() => opened(7).readCalls(other)).toThrow('byte 7');
});
