import { afterEach, beforeEach, describe, expect, test } from '@jest/globals';
import fc from 'fast-check';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { readMessages } from '../../../formats/history/messages.ts';
import type { MessageEffect } from '../../network/links.ts';
import { Ear } from './ear.ts';
import { lineBytesMax } from '../../protocols/line-splitter.ts';
import { Wiretap } from './wiretap.ts';

const links = { 'n1~n2': { from: 'n1', to: 'n2' } };
let directory: string;
let path: string;
let wiretap: Wiretap;
beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), 'raft-lab-ear-'));
  path = join(directory, 'messages.jsonl');
  wiretap = new Wiretap({ path, beganNs: '0', links });
});
afterEach(() => rmSync(directory, { recursive: true }));

/** The finished record, without times. */
function recorded(): unknown[] {
  wiretap[Symbol.dispose]();
  return readMessages(readFileSync(path, 'utf8')).passed.map(({ time: _, ...passed }) => passed);
}

/** Both directions of a connection from n1 to n2, and their output. */
function connection() {
  const heard = wiretap.connection('n1~n2', '127.0.0.1:9');
  if (heard === undefined) throw new Error('the lab does not listen');
  const direction = (side: 'request' | 'answer') => {
    const out = { text: '', hasEnded: false };
    const pieces: Buffer[] = [];
    const next = {
      write(bytes: Buffer) {
        pieces.push(Buffer.from(bytes));
        out.text = Buffer.concat(pieces).toString('latin1');
      },
      end: () => void (out.hasEnded = true),
    };
    const ear = new Ear({ connection: heard, side, next, isLost: () => false, keep: () => undefined });
    return { out, ear, say: (...lines: readonly object[]) => ear.write(Buffer.from(textOf(lines))) };
  };
  return { requests: direction('request'), answers: direction('answer') };
}

const textOf = (lines: readonly object[]): string =>
  lines.map((line) => `${JSON.stringify(line)}\n`).join('');
const place = { prevLogIndex: 3, prevLogTerm: 1, leaderCommit: 3 };
const append = (id: number, ...commands: readonly string[]) => ({
  ...{ type: 'AppendEntries', id, from: 'n1', term: 2, ...place },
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

describe('an ear', () => {
  test('hands on what it hears as it came, wherever lines are cut', () => {
    const lines = [
      vote(1),
      append(2, 'größer 🙂\u2028', 'b'),
      { type: 'Forward', id: 3, from: 'n1', own: '…' },
      append(4, 'c'),
    ];
    const bytes = Buffer.from(textOf(lines));
    const cuts = fc.array(fc.integer({ min: 1, max: bytes.length }), { maxLength: 30 });
    let connections = 0;
    fc.assert(
      fc.property(cuts, fc.boolean(), (between, isWaiting) => {
        // A fault that strikes nothing has whole lines wait.
        if (isWaiting) impose({ of: 'TimeoutNow', how: 'lose' });
        const { requests } = connection();
        const places = [0, ...between.toSorted((one, other) => one - other), bytes.length];
        places.slice(1).forEach((to, at) => requests.ear.write(bytes.subarray(places[at], to)));
        expect(requests.out.text).toBe(bytes.toString('latin1'));
        wiretap.lift('f');
        connections += 1;
      }),
    );
    const heard = recorded();
    expect(heard).toHaveLength(3 * connections);
    for (let at = 0; at < heard.length; at += 3)
      expect(heard.slice(at, at + 3)).toMatchObject([
        { from: 'n1', to: 'n2', call: { type: 'RequestVote', lastLogIndex: 3 } },
        { call: { entries: [{ command: '"größer 🙂\u2028"' }, { command: '"b"' }] } },
        { call: { entries: [{ command: '"c"' }] } },
      ]);
  });

  test('tells which call an answer is to, and nothing of calls that only the nodes know', () => {
    const { requests, answers } = connection();
    requests.say(vote(7), { type: 'Forward', id: 8, from: 'n1' }, append(9, 'a'));
    answers.say({ re: 9, term: 2, success: true }, { re: 8, term: 2 }, { re: 7, term: 2, voteGranted: true });
    expect(recorded().slice(2)).toEqual([
      { re: 2, answer: { term: 2, success: true } },
      { re: 1, answer: { term: 2, voteGranted: true } },
    ]);
  });

  test('counts heartbeats that say nothing new, and keeps an answer that does', () => {
    const { requests, answers } = connection();
    for (const id of [1, 2, 3, 4]) {
      requests.say(append(id));
      answers.say({ re: id, term: 2, success: true, matchIndex: id < 4 ? 3 : 5 });
    }
    requests.say(vote(5));
    expect(recorded()).toMatchObject([
      { id: 1 },
      { re: 1, answer: { matchIndex: 3 } },
      { beats: 5 },
      { re: 1, answer: { matchIndex: 5 } },
      { id: 2 },
    ]);
  });

  test.each([
    ['no JSON', '{"type":\n'],
    ['a field that is not as it should be', textOf([{ ...vote(2), term: -1 }])],
    ['an answer where requests belong', textOf([{ re: 1, term: 2 }])],
    ['a line without end', `{"a":"${'x'.repeat(lineBytesMax)}`],
  ])('hands on %s, and says that it does not understand', (_, text) => {
    const { requests } = connection();
    requests.say(vote(1));
    requests.ear.write(Buffer.from(text));
    requests.say(vote(3));
    requests.ear.end();
    expect(requests.out).toEqual({ text: `${textOf([vote(1)])}${text}${textOf([vote(3)])}`, hasEnded: true });
    expect(recorded()).toEqual([
      expect.objectContaining({ id: 1 }),
      { unheard: expect.stringMatching(/n1.*n2: ./) },
    ]);
  });

  test('hands on another protocol, and leaves no record of it alone', () => {
    const bytes = Buffer.from([0, 1, 255, 10, 123, 10]);
    const { requests } = connection();
    requests.ear.write(bytes);
    requests.ear.write(bytes);
    expect(requests.out.text).toBe(Buffer.concat([bytes, bytes]).toString('latin1'));
    expect(recorded()).toEqual([]);
  });

  test('says so where another connection speaks another protocol', () => {
    connection().requests.ear.write(Buffer.from('hello'));
    connection().requests.say(vote(1));
    expect(recorded()).toMatchObject([{ unheard: expect.stringContaining('docs/rpc.md') }, { id: 1 }]);
  });

  test('hands on what it cannot keep', () => {
    wiretap[Symbol.dispose]();
    wiretap = new Wiretap({ path: join(directory, 'missing', 'messages.jsonl'), beganNs: '0', links });
    const { requests } = connection();
    requests.say(vote(1));
    expect(requests.out.text).toBe(textOf([vote(1)]));
  });

  test('keeps no more than it may, and says so', () => {
    wiretap[Symbol.dispose]();
    wiretap = new Wiretap({ path, beganNs: '0', links }, 600_000);
    const { requests } = connection();
    for (const id of Array(10).keys()) requests.say(append(id, 'x'.repeat(100_000)));
    const heard = recorded();
    expect(heard.length).toBeLessThan(10);
    expect(heard.at(-1)).toEqual({ unheard: expect.stringContaining('600000 bytes') });
  });
});

function impose(effect: Omit<MessageEffect, 'kind'>, name = 'f'): void {
  const flows = [
    { from: 'n1', to: 'n2' },
    { from: 'n2', to: 'n1' },
  ];
  wiretap.impose({ name, flows, effect: { kind: 'message', ...effect } });
}

describe('a fault on a message', () => {
  test('loses the second request with entries, and the connection with it', () => {
    const { requests } = connection();
    impose({ of: 'AppendEntries', entries: true, nth: 2, how: 'lose' });
    requests.say(append(1, 'a'), append(2), append(3, 'b'), append(4, 'c'));
    requests.say(append(5, 'd'));
    expect(requests.out).toEqual({ text: textOf([append(1, 'a'), append(2)]), hasEnded: true });
    expect(wiretap.fault('f')?.hasMet).toBe(true);
    expect(recorded()).toMatchObject([
      { id: 1 },
      { id: 2 },
      { id: 3, lost: true },
      { id: 4, lost: true },
      { id: 5, lost: true },
    ]);
  });

  test('loses one answer, and the connection goes on', () => {
    const { requests, answers } = connection();
    impose({ of: 'AppendEntries', answer: true, how: 'lose' });
    requests.say(vote(1), append(2, 'a'), append(3, 'b'));
    const said = [1, 2, 3].map((re) => ({ re, term: 2, success: true }));
    answers.say(...said);
    expect(answers.out).toEqual({ text: textOf([said[0] ?? {}, said[2] ?? {}]), hasEnded: false });
    expect(recorded().slice(3)).toMatchObject([{ re: 1 }, { re: 2, lost: true }, { re: 3 }]);
  });

  test('holds a request and what follows it, or an answer alone, until the step ends', () => {
    const { requests, answers } = connection();
    impose({ of: 'AppendEntries', how: 'hold' }, 'of a request');
    impose({ of: 'RequestVote', answer: true, how: 'hold' }, 'of an answer');
    requests.say(vote(1), append(2, 'a'), vote(3));
    requests.ear.end();
    const said = [1, 3].map((re) => ({ re, term: 2, voteGranted: true }));
    answers.say(...said);
    expect(requests.out).toEqual({ text: textOf([vote(1)]), hasEnded: false });
    expect(answers.out.text).toBe(textOf(said.slice(1)));
    wiretap.lift('of a request');
    wiretap.lift('of an answer');
    expect(requests.out).toEqual({ text: textOf([vote(1), append(2, 'a'), vote(3)]), hasEnded: true });
    expect(answers.out.text).toBe(textOf(said.toReversed()));
  });

  test('does not count a line that had begun before it, nor a vote that is asked for in advance', () => {
    const { requests } = connection();
    const bytes = Buffer.from(textOf([vote(1)]));
    requests.ear.write(bytes.subarray(0, 20));
    impose({ of: 'RequestVote', how: 'lose' });
    requests.ear.write(bytes.subarray(20));
    requests.say({ ...vote(2), preVote: true }, vote(3));
    expect(requests.out).toEqual({ text: textOf([vote(1), { ...vote(2), preVote: true }]), hasEnded: true });
  });
});
