/**
 * Tests faults that target one message of hashicorp/raft. That library sends responses in the same order as
 * the requests.
 */
import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { readMessages } from '../../../formats/history/messages.ts';
import type { RpcResponse, Call } from '../../../formats/history/rpc.ts';
import type { MessageEffect } from '../../links.ts';
import { InOrderInterceptor } from './in-order-interceptor.ts';
import { MessageCapture } from './message-capture.ts';

let directory: string;
let messageCapture: MessageCapture;
beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), 'raft-lab-capture-'));
  const links = { 'n1~n2': { from: 'n1', to: 'n2' } };
  const wire = { library: 'hashicorp-raft', firstByte: 1 } as const;
  messageCapture = new MessageCapture({ path: join(directory, 'messages.jsonl'), beganNs: '0', links, wire });
});
afterEach(() => rmSync(directory, { recursive: true }));

const append = (index: number): Call => ({
  type: 'AppendEntries',
  term: 2,
  prevLogIndex: index,
  prevLogTerm: 2,
  leaderCommit: index,
  entries: [{ term: 2, command: { data: `x = ${index}`, extensions: '' } }],
});
const success: RpcResponse = { term: 2, success: true };

/** Returns a connection from n1 to n2 on which both nodes use the wire format of hashicorp/raft. */
function connection() {
  const captured = messageCapture.connection('n1~n2', '127.0.0.1:9');
  if (captured?.protocol === undefined) throw new Error('the link is not captured');
  const { protocol } = captured;
  const [caller, callee] = [protocol.open(captured), protocol.open(captured)];
  const calls: Call[] = [];
  const responses: number[] = [];
  const ended: string[] = [];
  const interceptor = (side: 'request' | 'response', write: (bytes: Buffer) => void) => {
    const next = { write, end: () => void ended.push(side) };
    return new InOrderInterceptor(
      { connection: captured, side, next, isLost: () => false, addBuffered: () => undefined },
      protocol,
    );
  };
  const back = interceptor('response', (bytes) =>
    responses.push(...caller.readResponses(bytes).map(({ re }) => re)),
  );
  const there = interceptor('request', (bytes) => {
    for (const { id, call } of callee.readCalls(bytes)) {
      calls.push(call);
      back.write(callee.writeResponse(id, success));
    }
  });
  const written = (index: number): Buffer => caller.writeCall(index, append(index), false) ?? Buffer.of();
  return {
    calls,
    responses,
    ended,
    written,
    send: (...bytes: Buffer[]) => there.write(Buffer.concat(bytes)),
  };
}

function impose(effect: Omit<MessageEffect, 'kind' | 'of'>): void {
  const flows = [
    { from: 'n1', to: 'n2' },
    { from: 'n2', to: 'n1' },
  ];
  messageCapture.impose({ name: 'f', flows, effect: { kind: 'message', of: 'AppendEntries', ...effect } });
}

/** Returns for each recorded RPC whether it was delivered or lost. */
function recorded(): string[] {
  messageCapture[Symbol.dispose]();
  const { passed } = readMessages(readFileSync(join(directory, 'messages.jsonl'), 'utf8'));
  return passed.flatMap((line) =>
    'call' in line ? [line.lost === true ? 'lost' : 'delivered'] : 'unheard' in line ? [line.unheard] : [],
  );
}

test('drops the second request, and closes its connection', () => {
  const { calls, responses, ended, written, send } = connection();
  impose({ how: 'lose', nth: 2 });
  const [first, second] = [written(1), written(2)];
  send(first, second.subarray(0, 20));
  send(second.subarray(20), written(3));
  expect({ calls, responses, ended }).toEqual({ calls: [append(1)], responses: [1], ended: ['request'] });
  expect(recorded()).toEqual(['delivered', 'lost', 'lost']);
});

test('holds a request and everything after it until the fault is lifted', () => {
  const { responses, written, send } = connection();
  send(written(1));
  impose({ how: 'hold' });
  send(written(2), written(3));
  expect(responses).toEqual([1]);
  messageCapture.lift('f');
  expect(responses).toEqual([1, 2, 3]);
  expect(recorded()).toEqual(['delivered', 'delivered', 'delivered']);
});

test('drops a response and closes its connection, after the node has received the request', () => {
  const { calls, responses, ended, written, send } = connection();
  impose({ how: 'lose', answer: true });
  send(written(1));
  expect({ calls, responses, ended }).toEqual({ calls: [append(1)], responses: [], ended: ['response'] });
});

test('a fault that starts in the middle of a request hits the next request', () => {
  const { responses, written, send } = connection();
  const first = written(1);
  send(first.subarray(0, 20));
  impose({ how: 'hold' });
  send(first.subarray(20));
  send(written(2));
  expect(responses).toEqual([1]);
});

test('another protocol on the port passes a fault, and leaves no gap in the capture', () => {
  const other = connection();
  other.send(Buffer.of(2));
  impose({ how: 'lose' });
  // Without the first byte of the connection, these bytes would be a valid RPC.
  other.send(other.written(1).subarray(1));
  expect(other.ended).toEqual([]);
  messageCapture.lift('f');
  const raft = connection();
  raft.send(raft.written(1));
  expect(recorded()).toEqual(['delivered']);
});

test('TimeoutNow gets the term in which its sender led, also if later messages were read during the run', () => {
  const captured = messageCapture.connection('n1~n2', '127.0.0.1:9');
  const caller = captured?.protocol?.open(captured);
  messageCapture.follow(() => undefined);
  const vote: Call = { type: 'RequestVote', term: 3, lastLogIndex: 0, lastLogTerm: 0 };
  for (const call of [append(1), vote, { type: 'TimeoutNow', term: 0 } as const, { ...append(2), term: 3 }])
    captured?.capture('request', caller?.writeCall(0, call, false) ?? Buffer.of(), false);
  messageCapture[Symbol.dispose]();
  const { passed } = readMessages(readFileSync(join(directory, 'messages.jsonl'), 'utf8'));
  expect(passed.map((line) => 'call' in line && line.call.term)).toEqual([2, 3, 2, 3]);
});
