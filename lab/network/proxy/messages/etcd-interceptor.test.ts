/**
 * Tests faults on single etcd messages. Dropping or holding a message also affects all later messages on its
 * stream.
 */
import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { readMessages } from '../../../formats/history/messages.ts';
import { writeMessage, type RaftpbMessage } from '../../../adapters/protocols/etcd/raftpb.ts';
import { EtcdInterceptor } from './etcd-interceptor.ts';
import { MessageCapture } from './message-capture.ts';

let directory: string;
let messageCapture: MessageCapture;
beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), 'raft-lab-capture-'));
  const links = { 'n2~n1': { from: 'n2', to: 'n1' } };
  messageCapture = new MessageCapture({
    path: join(directory, 'messages.jsonl'),
    beganNs: '0',
    links,
    wire: 'etcd',
  });
});
afterEach(() => rmSync(directory, { recursive: true }));

/** Returns a heartbeat from n1, encoded for the stream that n2 requested. */
function heartbeat(commit: number, fields?: Partial<RaftpbMessage>): Buffer {
  const message = writeMessage({ type: 8, from: '7', to: '8', term: 2, commit, ...fields });
  const length = Buffer.alloc(8, 0);
  length.writeBigUInt64BE(BigInt(message.length));
  const size = (length.length + message.length).toString(16);
  return Buffer.concat([Buffer.from(`${size}\r\n`), length, message, Buffer.from('\r\n')]);
}

function stream() {
  const connection = messageCapture.connection('n2~n1', '127.0.0.1:9');
  if (connection === undefined) throw new Error('the link is not captured');
  const out = { chunks: 0, hasEnded: false };
  const next = { write: () => void (out.chunks += 1), end: () => void (out.hasEnded = true) };
  const interceptor = (side: 'request' | 'response') =>
    new EtcdInterceptor({ connection, side, next, isLost: () => false, addBuffered: () => undefined });
  interceptor('request').write(Buffer.from('GET /raft/stream/message/8 HTTP/1.1\r\n\r\n'));
  const responses = interceptor('response');
  responses.write(Buffer.from('HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n'));
  return { out, send: (...args: Parameters<typeof heartbeat>) => responses.write(heartbeat(...args)) };
}

function impose(how: 'lose' | 'hold'): void {
  const effect = { kind: 'message', of: 'AppendEntries', how, nth: 2 } as const;
  messageCapture.impose({ name: 'f', flows: [{ from: 'n1', to: 'n2' }], effect });
}

test('drops the second message, and closes its stream', () => {
  const { out, send } = stream();
  impose('lose');
  for (const commit of [1, 2, 3]) send(commit);
  expect(out).toEqual({ chunks: 3, hasEnded: true });
  messageCapture[Symbol.dispose]();
  const { passed } = readMessages(readFileSync(join(directory, 'messages.jsonl'), 'utf8'));
  const summary = passed.map((line) => ('call' in line ? [line.from, line.to, line.lost] : line));
  expect(summary).toEqual([
    ['n1', 'n2', undefined],
    ['n1', 'n2', true],
    ['n1', 'n2', true],
  ]);
});

test('holds a message and everything after it until the fault is lifted', () => {
  const { out, send } = stream();
  send(1);
  impose('hold');
  for (const commit of [2, 3, 4]) send(commit);
  expect(out.chunks).toBe(4);
  messageCapture.lift('f');
  expect(out).toEqual({ chunks: 6, hasEnded: false });
});

const snapshot = { data: Buffer.of(), metadata: { confState: Buffer.of(), index: 5, term: 2 } };

test.each([
  ['AppendEntries', { type: 3 }, true],
  ['AppendEntries', { type: 3, term: 0 }, false],
  ['InstallSnapshot', { type: 7, snapshot }, false],
] as const)('repeats %s only if the whole message is known (%#)', (of, fields, isRepeated) => {
  const effect = { kind: 'message', of, how: 'repeat' } as const;
  messageCapture.impose({ name: 'f', flows: [{ from: 'n1', to: 'n2' }], effect });
  stream().send(1, fields);
  expect(messageCapture.fault('f')?.hasMet).toBe(isRepeated);
});
