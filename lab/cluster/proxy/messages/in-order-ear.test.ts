/** Faults on the messages of hashicorp/raft, whose connections answer their calls one after another. */
import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { readMessages } from '../../../formats/history/messages.ts';
import type { Answer, Call } from '../../../formats/history/rpc.ts';
import type { MessageEffect } from '../../network/links.ts';
import { InOrderEar } from './in-order-ear.ts';
import { Wiretap } from './wiretap.ts';

let directory: string;
let wiretap: Wiretap;
beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), 'raft-lab-ear-'));
  const links = { 'n1~n2': { from: 'n1', to: 'n2' } };
  const wire = { library: 'hashicorp-raft', firstByte: 1 } as const;
  wiretap = new Wiretap({ path: join(directory, 'messages.jsonl'), beganNs: '0', links, wire });
});
afterEach(() => rmSync(directory, { recursive: true }));

const append = (index: number): Call => ({
  ...{ type: 'AppendEntries', term: 2, prevLogIndex: index, prevLogTerm: 2, leaderCommit: index },
  entries: [{ term: 2, command: { data: `x = ${index}`, extensions: '' } }],
});
const success: Answer = { term: 2, success: true };

/** A connection from n1 to n2. Its ends write and read as the library does. */
function connection() {
  const heard = wiretap.connection('n1~n2', '127.0.0.1:9');
  if (heard?.wire === undefined) throw new Error('the lab does not listen');
  const { wire } = heard;
  const [caller, callee] = [wire.open(heard), wire.open(heard)];
  const calls: Call[] = [];
  const answers: number[] = [];
  const ended: string[] = [];
  const ear = (side: 'request' | 'answer', write: (bytes: Buffer) => void) => {
    const next = { write, end: () => void ended.push(side) };
    return new InOrderEar(
      { connection: heard, side, next, isLost: () => false, keep: () => undefined },
      wire,
    );
  };
  const back = ear('answer', (bytes) => answers.push(...caller.readAnswers(bytes).map(({ re }) => re)));
  const there = ear('request', (bytes) => {
    for (const { id, call } of callee.readCalls(bytes)) {
      calls.push(call);
      back.write(callee.writeAnswer(id, success));
    }
  });
  const written = (index: number): Buffer => caller.writeCall(index, append(index), false) ?? Buffer.of();
  return { calls, answers, ended, written, send: (...bytes: Buffer[]) => there.write(Buffer.concat(bytes)) };
}

function impose(effect: Omit<MessageEffect, 'kind' | 'of'>): void {
  const flows = [
    { from: 'n1', to: 'n2' },
    { from: 'n2', to: 'n1' },
  ];
  wiretap.impose({ name: 'f', flows, effect: { kind: 'message', of: 'AppendEntries', ...effect } });
}

/** The fate of each call in the record. */
function recorded(): string[] {
  wiretap[Symbol.dispose]();
  const { passed } = readMessages(readFileSync(join(directory, 'messages.jsonl'), 'utf8'));
  return passed.flatMap((one) =>
    'call' in one ? [one.lost === true ? 'lost' : 'heard'] : 'unheard' in one ? [one.unheard] : [],
  );
}

test('the second request is lost, and its connection with it', () => {
  const { calls, answers, ended, written, send } = connection();
  impose({ how: 'lose', nth: 2 });
  const [first, second] = [written(1), written(2)];
  send(first, second.subarray(0, 20));
  send(second.subarray(20), written(3));
  expect({ calls, answers, ended }).toEqual({ calls: [append(1)], answers: [1], ended: ['request'] });
  expect(recorded()).toEqual(['heard', 'lost', 'lost']);
});

test('a request is held with all that follow it, until the step ends', () => {
  const { answers, written, send } = connection();
  send(written(1));
  impose({ how: 'hold' });
  send(written(2), written(3));
  expect(answers).toEqual([1]);
  wiretap.lift('f');
  expect(answers).toEqual([1, 2, 3]);
  expect(recorded()).toEqual(['heard', 'heard', 'heard']);
});

test('an answer is lost with its connection, after the node has got the request', () => {
  const { calls, answers, ended, written, send } = connection();
  impose({ how: 'lose', answer: true });
  send(written(1));
  expect({ calls, answers, ended }).toEqual({ calls: [append(1)], answers: [], ended: ['answer'] });
});

test('faults that begin in the middle of a request meet the next one', () => {
  const { answers, written, send } = connection();
  const first = written(1);
  send(first.subarray(0, 20));
  impose({ how: 'hold' });
  send(first.subarray(20));
  send(written(2));
  expect(answers).toEqual([1]);
});
