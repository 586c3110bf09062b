/** Parses the traffic between two etcd members, split into chunks of various sizes. */
import { expect, test } from '@jest/globals';
import { CallMatcher } from './call-matcher.ts';
import { MemberConnection } from './member-connection.ts';
import { writeMessage, type RaftpbMessage } from './raftpb.ts';

const number = (value: number): Buffer => {
  const bytes = Buffer.alloc(8);
  bytes.writeBigUInt64BE(BigInt(value));
  return bytes;
};
const withLength = (bytes: Buffer): Buffer => Buffer.concat([number(bytes.length), bytes]);
const entry = (term: number, index: number, data: string): Buffer =>
  Buffer.concat([Buffer.from([0x10, term, 0x18, index, 0x22, data.length]), Buffer.from(data)]);
const chunk = (bytes: Buffer): Buffer =>
  Buffer.concat([Buffer.from(`${bytes.length.toString(16)}\r\n`), bytes, Buffer.from('\r\n')]);
const ends = { from: '7', to: '8' };
const streaming = 'HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n';

/** Feeds `bytes` to one direction in chunks of `size`, and returns all parsed messages. */
function read(
  connection: MemberConnection,
  side: 'request' | 'response',
  bytes: Buffer,
  size: number,
): RaftpbMessage[] {
  const pieces = Array.from({ length: Math.ceil(bytes.length / size) }, (_, at) =>
    bytes.subarray(at * size, (at + 1) * size),
  );
  return pieces.flatMap((piece) => connection.read(side, piece));
}

test.each([1, 7, 10_000])('parses a stream of appends in chunks of %i bytes', (size) => {
  const whole = writeMessage({ type: 3, ...ends, term: 2, logTerm: 1, index: 3, commit: 3 });
  const following = [entry(2, 4, 'a'), entry(2, 5, 'b')];
  const stream = Buffer.concat([
    Buffer.from(streaming),
    chunk(Buffer.concat([Buffer.of(2), withLength(whole)])),
    chunk(Buffer.concat([Buffer.of(0, 1), number(2), ...following.map(withLength)])),
    chunk(number(4)),
  ]);
  const connection = new MemberConnection();
  connection.read('request', Buffer.from('GET /raft/stream/msgapp/8 HTTP/1.1\r\nX-Raft-To: 7\r\n\r\n'));
  expect(read(connection, 'response', stream, size)).toMatchObject([
    { type: 3, term: 2, logTerm: 1, index: 3, commit: 3, entries: [] },
    { type: 3, term: 2, logTerm: 2, index: 3, commit: 4, entries: [{ index: 4 }, { index: 5 }] },
  ]);
});

test('parses messages in POST requests, whose responses contain none', () => {
  const vote = writeMessage({ type: 5, ...ends, term: 2, index: 3, logTerm: 1 });
  const posted = Buffer.concat([
    Buffer.from(`POST /raft HTTP/1.1\r\nContent-Length: ${vote.length}\r\n\r\n`),
    vote,
  ]);
  const connection = new MemberConnection();
  expect(read(connection, 'request', Buffer.concat([posted, posted]), 5)).toMatchObject([
    { term: 2 },
    { term: 2 },
  ]);
  expect(connection.read('response', Buffer.from('HTTP/1.1 204 No Content\r\n\r\n'))).toEqual([]);
});

test('a large body does not count towards the limit for headers', () => {
  const vote = withLength(writeMessage({ type: 5, ...ends, term: 2, index: 3, logTerm: 1 }));
  const body = Buffer.concat([vote, Buffer.alloc(1_000_000)]);
  const head = Buffer.from(`POST /raft/snapshot HTTP/1.1\r\nContent-Length: ${body.length}\r\n\r\n`);
  expect(new MemberConnection().read('request', Buffer.concat([head, body]))).toMatchObject([{ term: 2 }]);
});

test('other protocols are an error', () => {
  expect(() => new MemberConnection().read('request', Buffer.from('*1\r\n$4\r\nPING\r\n'))).toThrow('HTTP');
});

test('matches each response to its RPC, and expands membership changes to whole configurations', () => {
  const matcher = new CallMatcher(['n1', 'n2', 'n3']);
  const from = (name: string, to: string, message: object) =>
    matcher.match(name, to, { ...blank, ...(name === 'n1' ? ends : { from: '8', to: '7' }), ...message });
  const removal = { type: 1, term: 2, index: 5, data: Buffer.from([0x10, 1, 0x18, 8]) };
  const append = { type: 3, term: 2, logTerm: 2, index: 4, entries: [removal] };
  from('n1', 'n2', { type: 3, term: 2, logTerm: 1, index: 3, entries: [{ ...removal, type: 0, index: 4 }] });
  expect(from('n1', 'n2', append)).toMatchObject({
    id: 2,
    call: { entries: [{ configuration: { voters: ['n1', 'n3'], learners: [] } }] },
  });
  expect(from('n2', 'n1', { type: 4, term: 2, index: 4 })).toMatchObject({
    re: 1,
    response: { matchIndex: 4 },
  });
  expect(from('n2', 'n1', { type: 4, term: 2, index: 5 })).toMatchObject({
    re: 2,
    response: { matchIndex: 5 },
  });
});

const blank: RaftpbMessage = {
  type: 0,
  to: '0',
  from: '0',
  term: 0,
  logTerm: 0,
  index: 0,
  commit: 0,
  rejectHint: 0,
  entries: [],
  snapshot: null,
  reject: false,
  context: Buffer.of(),
};
