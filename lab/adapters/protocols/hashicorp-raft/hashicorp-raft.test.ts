import { constants, gzipSync, zstdCompressSync } from 'node:zlib';
import { expect, test } from '@jest/globals';
import type { RpcResponse, Call } from '../../../formats/history/rpc.ts';
import { hashicorpRaft } from './hashicorp-raft.ts';
import { pack } from './msgpack.ts';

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
  type: 'AppendEntries',
  term: 7,
  prevLogIndex: 2,
  prevLogTerm: 5,
  leaderCommit: 2,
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

test('reads no messages from a connection that starts with another byte than the adapter’s', () => {
  const codec = opened(1);
  const raft = opened(1).writeCall(1, append, false) ?? Buffer.of();
  expect([...codec.readCalls(Buffer.of(2)), ...codec.readCalls(raft), ...codec.readResponses(raft)]).toEqual(
    [],
  );
  expect(codec.isOtherProtocol).toBe(true);
});

test('does not read other bytes as an RPC with empty fields', () => {
  expect(() => opened().readCalls(Buffer.of(1, 0, 0, 0))).toThrow('MessagePack');
});

/** Long enough for several Zstandard blocks, of which some repeat a single byte. */
const state = Buffer.concat([
  Buffer.alloc(300_000),
  Buffer.from(Array.from({ length: 500 }, (_, n) => n * n).join()),
]);
const sized = (frame: Buffer): Buffer => Buffer.concat([pack(state.length).subarray(1), frame]);

test.each([
  ['with gzip', gzipSync(state), state.length],
  ['with Zstandard', sized(zstdCompressSync(state)), state.length],
  [
    'with a checksum',
    sized(zstdCompressSync(state, { params: { [constants.ZSTD_c_checksumFlag]: 1 } })),
    state.length,
  ],
  ['before it was stored', gzipSync(state), undefined],
])(
  'finds the end of a snapshot that was compressed %s, and keeps its stated size',
  (_, data, uncompressedSize) => {
    const snapshot: Call = {
      type: 'InstallSnapshot',
      term: 7,
      lastIncludedIndex: 9,
      lastIncludedTerm: 6,
      offset: 0,
      done: true,
      data: data.toString('latin1'),
      uncompressedSize,
      configuration: { voters: ['n1', 'n2'], learners: [], index: 1 },
    };
    const bytes = opened().writeCall(1, snapshot, false) ?? Buffer.of();
    const callee = opened();
    const read = [...bytes].flatMap((byte) => callee.readCalls(Buffer.of(byte)));
    expect(read).toEqual([{ id: 1, call: snapshot, bytes }]);
  },
);
