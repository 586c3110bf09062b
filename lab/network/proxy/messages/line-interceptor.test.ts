import { afterEach, beforeEach, describe, expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { readMessages } from '../../../formats/history/messages.ts';
import type { MessageEffect } from '../../links.ts';
import { LineInterceptor } from './line-interceptor.ts';
import { lineBytesMax } from '../../../adapters/protocols/line-splitter.ts';
import { MessageCapture } from './message-capture.ts';

const links = { 'n1~n2': { from: 'n1', to: 'n2' } };
let directory: string;
let path: string;
let messageCapture: MessageCapture;
beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), 'raft-lab-capture-'));
  path = join(directory, 'messages.jsonl');
  messageCapture = new MessageCapture({ path, beganNs: '0', links });
});
afterEach(() => rmSync(directory, { recursive: true }));

/** Finishes the capture and returns its lines without timestamps. */
function recorded(): unknown[] {
  messageCapture[Symbol.dispose]();
  return readMessages(readFileSync(path, 'utf8')).passed.map(({ time: _, ...passed }) => passed);
}

/**
 * Returns both directions of a connection from n1 to n2. Each direction has an interceptor and a record of
 * the bytes that the interceptor has forwarded.
 */
function connection() {
  const captured = messageCapture.connection('n1~n2', '127.0.0.1:9');
  if (captured === undefined) throw new Error('the link is not captured');
  const direction = (side: 'request' | 'response') => {
    const out = { text: '', hasEnded: false };
    const chunks: Buffer[] = [];
    const next = {
      write(bytes: Buffer) {
        chunks.push(Buffer.from(bytes));
        out.text = Buffer.concat(chunks).toString('latin1');
      },
      end: () => void (out.hasEnded = true),
    };
    const interceptor = new LineInterceptor({
      connection: captured,
      side,
      next,
      isLost: () => false,
      addBuffered: () => undefined,
    });
    return {
      out,
      interceptor,
      send: (...lines: readonly object[]) => interceptor.write(Buffer.from(textOf(lines))),
    };
  };
  return { requests: direction('request'), responses: direction('response') };
}

const textOf = (lines: readonly object[]): string =>
  lines.map((line) => `${JSON.stringify(line)}\n`).join('');
const position = { prevLogIndex: 3, prevLogTerm: 1, leaderCommit: 3 };
const append = (id: number, ...commands: readonly string[]) => ({
  type: 'AppendEntries',
  id,
  from: 'n1',
  term: 2,
  ...position,
  entries: commands.map((command) => ({ term: 2, command })),
});
const vote = (id: number) => ({
  type: 'RequestVote',
  id,
  from: 'n1',
  term: 2,
  lastLogIndex: 3,
  lastLogTerm: 1,
});

describe('the line interceptor', () => {
  test('forwards bytes unchanged, regardless of chunk boundaries', async () => {
    const lines = [
      vote(1),
      append(2, 'größer 🙂\u2028', 'b'),
      { type: 'Forward', id: 3, from: 'n1', own: '…' },
      append(4, 'c'),
    ];
    const bytes = Buffer.from(textOf(lines));
    const cuts = fc.array(fc.integer({ min: 1, max: bytes.length }), { maxLength: 30 });
    let connections = 0;
    await fc.assert(
      fc.property(cuts, fc.boolean(), (between, isWaiting) => {
        // A fault that matches nothing still makes the interceptor buffer whole lines.
        if (isWaiting) impose({ of: 'TimeoutNow', how: 'lose' });
        const { requests } = connection();
        const offsets = [0, ...between.toSorted((one, other) => one - other), bytes.length];
        offsets.slice(1).forEach((to, at) => requests.interceptor.write(bytes.subarray(offsets[at], to)));
        expect(requests.out.text).toBe(bytes.toString('latin1'));
        messageCapture.lift('f');
        connections += 1;
      }),
    );
    const captured = recorded();
    expect(captured).toHaveLength(3 * connections);
    for (let at = 0; at < captured.length; at += 3)
      expect(captured.slice(at, at + 3)).toMatchObject([
        { from: 'n1', to: 'n2', call: { type: 'RequestVote', lastLogIndex: 3 } },
        { call: { entries: [{ command: '"größer 🙂\u2028"' }, { command: '"b"' }] } },
        { call: { entries: [{ command: '"c"' }] } },
      ]);
  });

  test('matches responses to their RPCs, and ignores custom RPCs', () => {
    const { requests, responses } = connection();
    requests.send(vote(7), { type: 'Forward', id: 8, from: 'n1' }, append(9, 'a'));
    responses.send(
      { re: 9, term: 2, success: true },
      { re: 8, term: 2 },
      { re: 7, term: 2, voteGranted: true },
    );
    expect(recorded().slice(2)).toEqual([
      { re: 2, answer: { term: 2, success: true } },
      { re: 1, answer: { term: 2, voteGranted: true } },
    ]);
  });

  test('records responses as lost while the next proxy drops them', () => {
    const { requests, responses } = connection();
    messageCapture.setDropped({ link: 'n1~n2', side: 'answer', isDropped: true });
    requests.send(vote(1));
    responses.send({ re: 1, term: 2, voteGranted: true });
    expect(recorded()).toMatchObject([expect.not.objectContaining({ lost: true }), { re: 1, lost: true }]);
  });

  test('only counts repeated heartbeats, but records a response that differs', () => {
    const { requests, responses } = connection();
    for (const id of [1, 2, 3, 4]) {
      requests.send(append(id));
      responses.send({ re: id, term: 2, success: true, matchIndex: id < 4 ? 3 : 5 });
    }
    requests.send(vote(5));
    expect(recorded()).toMatchObject([
      { id: 1 },
      { re: 1, answer: { matchIndex: 3 } },
      { beats: 5 },
      { re: 1, answer: { matchIndex: 5 } },
      { id: 2 },
    ]);
  });

  test.each([
    ['invalid JSON', '{"type":\n'],
    ['an invalid field', textOf([{ ...vote(2), term: -1 }])],
    ['a response among the requests', textOf([{ re: 1, term: 2 }])],
    ['an overlong line', `{"a":"${'x'.repeat(lineBytesMax)}`],
  ])('forwards %s, and records a gap', (_, text) => {
    const { requests } = connection();
    requests.send(vote(1));
    requests.interceptor.write(Buffer.from(text));
    requests.send(vote(3));
    requests.interceptor.end();
    expect(requests.out).toEqual({ text: `${textOf([vote(1)])}${text}${textOf([vote(3)])}`, hasEnded: true });
    expect(recorded()).toEqual([
      expect.objectContaining({ id: 1 }),
      { unheard: expect.stringMatching(/n1.*n2: ./) },
    ]);
  });

  test('forwards an unknown protocol, and records nothing if no connection is parseable', () => {
    const bytes = Buffer.from([0, 1, 255, 10, 123, 10]);
    const { requests } = connection();
    requests.interceptor.write(bytes);
    requests.interceptor.write(bytes);
    expect(requests.out.text).toBe(Buffer.concat([bytes, bytes]).toString('latin1'));
    expect(recorded()).toEqual([]);
  });

  test('records a gap if only one connection uses an unknown protocol', () => {
    connection().requests.interceptor.write(Buffer.from('hello'));
    connection().requests.send(vote(1));
    expect(recorded()).toMatchObject([
      { unheard: expect.stringContaining('docs/reference/rpc.md') },
      { id: 1 },
    ]);
  });

  test('still forwards if the capture file cannot be created', () => {
    messageCapture[Symbol.dispose]();
    messageCapture = new MessageCapture({
      path: join(directory, 'missing', 'messages.jsonl'),
      beganNs: '0',
      links,
    });
    const { requests } = connection();
    requests.send(vote(1));
    expect(requests.out.text).toBe(textOf([vote(1)]));
  });

  test.each([false, true])(
    'stops capturing at the size limit, and records a gap (followed: %s)',
    (isFollowed) => {
      messageCapture[Symbol.dispose]();
      messageCapture = new MessageCapture({ path, beganNs: '0', links }, 600_000);
      const live: object[] = [];
      if (isFollowed) messageCapture.follow((line) => live.push(line));
      const { requests } = connection();
      for (const id of Array(10).keys()) requests.send(append(id, 'x'.repeat(100_000)));
      const captured = recorded();
      expect(captured.length).toBeLessThan(10);
      expect(captured.at(-1)).toEqual({ unheard: expect.stringContaining('600000 bytes') });
      expect(live.some((line) => 'unheard' in line)).toBe(isFollowed);
    },
  );
});

function impose(effect: Omit<MessageEffect, 'kind'>, name = 'f'): void {
  const flows = [
    { from: 'n1', to: 'n2' },
    { from: 'n2', to: 'n1' },
  ];
  messageCapture.impose({ name, flows, effect: { kind: 'message', ...effect } });
}

describe('a fault on a message', () => {
  test('drops the second request with entries, and closes its connection', () => {
    const { requests } = connection();
    impose({ of: 'AppendEntries', entries: true, nth: 2, how: 'lose' });
    requests.send(append(1, 'a'), append(2), append(3, 'b'), append(4, 'c'));
    requests.send(append(5, 'd'));
    expect(requests.out).toEqual({ text: textOf([append(1, 'a'), append(2)]), hasEnded: true });
    expect(messageCapture.fault('f')?.hasMet).toBe(true);
    expect(recorded()).toMatchObject([
      { id: 1 },
      { id: 2 },
      { id: 3, lost: true },
      { id: 4, lost: true },
      { id: 5, lost: true },
    ]);
  });

  test('drops one response, and keeps the connection open', () => {
    const { requests, responses } = connection();
    impose({ of: 'AppendEntries', answer: true, how: 'lose' });
    requests.send(vote(1), append(2, 'a'), append(3, 'b'));
    const lines = [1, 2, 3].map((re) => ({ re, term: 2, success: true }));
    responses.send(...lines);
    expect(responses.out).toEqual({ text: textOf([lines[0] ?? {}, lines[2] ?? {}]), hasEnded: false });
    expect(recorded().slice(3)).toMatchObject([{ re: 1 }, { re: 2, lost: true }, { re: 3 }]);
  });

  test('holds a request with everything after it, or a single response, until the fault is lifted', () => {
    const { requests, responses } = connection();
    impose({ of: 'AppendEntries', how: 'hold' }, 'of a request');
    impose({ of: 'RequestVote', answer: true, how: 'hold' }, 'of a response');
    requests.send(vote(1), append(2, 'a'), vote(3));
    requests.interceptor.end();
    const lines = [1, 3].map((re) => ({ re, term: 2, voteGranted: true }));
    responses.send(...lines);
    expect(requests.out).toEqual({ text: textOf([vote(1)]), hasEnded: false });
    expect(responses.out.text).toBe(textOf(lines.slice(1)));
    messageCapture.lift('of a request');
    messageCapture.lift('of a response');
    expect(requests.out).toEqual({ text: textOf([vote(1), append(2, 'a'), vote(3)]), hasEnded: true });
    expect(responses.out.text).toBe(textOf(lines.toReversed()));
  });

  test('matches neither a pre-vote nor a line that started before the fault', () => {
    const { requests } = connection();
    const bytes = Buffer.from(textOf([vote(1)]));
    requests.interceptor.write(bytes.subarray(0, 20));
    impose({ of: 'RequestVote', how: 'lose' });
    requests.interceptor.write(bytes.subarray(20));
    requests.send({ ...vote(2), preVote: true }, vote(3));
    expect(requests.out).toEqual({ text: textOf([vote(1), { ...vote(2), preVote: true }]), hasEnded: true });
  });
});
