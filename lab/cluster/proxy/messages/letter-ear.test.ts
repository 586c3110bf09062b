/** Faults on the messages of etcd: a message is lost, or held, with its stream. */
import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { readMessages } from '../../../formats/history/messages.ts';
import { writeMessage } from '../../protocols/etcd/raftpb.ts';
import { LetterEar } from './letter-ear.ts';
import { Wiretap } from './wiretap.ts';

let directory: string;
let wiretap: Wiretap;
beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), 'raft-lab-ear-'));
  const links = { 'n2~n1': { from: 'n2', to: 'n1' } };
  wiretap = new Wiretap({ path: join(directory, 'messages.jsonl'), beganNs: '0', links, wire: 'etcd' });
});
afterEach(() => rmSync(directory, { recursive: true }));

/** A heartbeat of n1, on the stream for which n2 has asked. */
function heartbeat(commit: number): Buffer {
  const message = writeMessage({ type: 8, from: '7', to: '8', term: 2, commit });
  const length = Buffer.alloc(8, 0);
  length.writeBigUInt64BE(BigInt(message.length));
  const size = (length.length + message.length).toString(16);
  return Buffer.concat([Buffer.from(`${size}\r\n`), length, message, Buffer.from('\r\n')]);
}

function stream() {
  const connection = wiretap.connection('n2~n1', '127.0.0.1:9');
  if (connection === undefined) throw new Error('the lab does not listen');
  const out = { pieces: 0, hasEnded: false };
  const next = { write: () => void (out.pieces += 1), end: () => void (out.hasEnded = true) };
  const ear = (side: 'request' | 'answer') =>
    new LetterEar({ connection, side, next, isLost: () => false, keep: () => undefined });
  ear('request').write(Buffer.from('GET /raft/stream/message/8 HTTP/1.1\r\n\r\n'));
  const answers = ear('answer');
  answers.write(Buffer.from('HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n'));
  return { out, say: (commit: number) => answers.write(heartbeat(commit)) };
}

function impose(how: 'lose' | 'hold'): void {
  const effect = { kind: 'message', of: 'AppendEntries', how, nth: 2 } as const;
  wiretap.impose({ name: 'f', flows: [{ from: 'n1', to: 'n2' }], effect });
}

test('the second message is lost, and its stream with it', () => {
  const { out, say } = stream();
  impose('lose');
  for (const commit of [1, 2, 3]) say(commit);
  expect(out).toEqual({ pieces: 3, hasEnded: true });
  wiretap[Symbol.dispose]();
  const { passed } = readMessages(readFileSync(join(directory, 'messages.jsonl'), 'utf8'));
  const told = passed.map((one) => ('call' in one ? [one.from, one.to, one.lost] : one));
  expect(told).toEqual([
    ['n1', 'n2', undefined],
    ['n1', 'n2', true],
    ['n1', 'n2', true],
  ]);
});

test('a message is held with all that follow it, until the step ends', () => {
  const { out, say } = stream();
  say(1);
  impose('hold');
  for (const commit of [2, 3, 4]) say(commit);
  expect(out.pieces).toBe(4);
  wiretap.lift('f');
  expect(out).toEqual({ pieces: 6, hasEnded: false });
});
