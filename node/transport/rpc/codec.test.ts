import { describe, expect, test } from '@jest/globals';
import { votersOnly } from '../../core/configuration.ts';
import type { Message } from '../../core/messages.ts';
import { encodeCommand } from '../../registers/command.ts';
import { RpcCodec } from './codec.ts';
import type { RpcAnswer, RpcLine } from './lines.ts';

const position = { index: 7, term: 3 };
const nowhere = { index: 0, term: 0 };
const command = encodeCommand({
  incarnation: 1,
  request: 2,
  session: { client: 'c', number: 3 },
  operation: { kind: 'cas', key: 'x', from: null, to: 'öne' },
});
const configuration = { ...votersOnly(['n1', 'n2']), outgoing: ['n3'], learners: ['n4'], removed: ['n5'] };
const entries = [
  { index: 8, term: 4, payload: { kind: 'no-op' } },
  { index: 9, term: 5, payload: { kind: 'command', command } },
  { index: 10, term: 5, payload: { kind: 'configuration', configuration } },
] as const;
const append = { kind: 'append', term: 5, previous: position, entries, commit: 6 } as const;
const heartbeat = { kind: 'heartbeat', term: 5, round: 3, commit: 6, sent: position } as const;
const piece = { kind: 'snapshot-chunk', term: 5, base: position, configuration, offset: 2 } as const;
const last = { ...piece, data: Uint8Array.of(0, 200, 255), isLast: true };
const vote = { last: position, committed: nowhere, transfer: false } as const;

const overTheWire = (line: RpcLine): unknown => JSON.parse(JSON.stringify(line));

/** n1's codec for n2, and n2's for n1. */
function pair() {
  const n1 = new RpcCodec('n1');
  const n2 = new RpcCodec('n2');
  return {
    n1,
    n2,
    /** The messages that n2 hears if n1 says this. */
    ask: (message: Message) => n1.outgoing(message).flatMap((line) => n2.incoming(overTheWire(line))),
    /** The messages that n1 hears if n2 says this. */
    answer: (message: Message) => n2.outgoing(message).flatMap((line) => n1.incoming(overTheWire(line))),
  };
}

/** The messages that n1 hears if a peer answers with the documented fields alone. */
function answered(message: Message, answer: Omit<RpcAnswer, 're'>): readonly Message[] {
  const n1 = new RpcCodec('n1');
  const [request] = n1.outgoing(message);
  return n1.incoming({ re: request !== undefined && 'id' in request ? request.id : 0, ...answer });
}

describe('a request', () => {
  test.each<Message>([
    { kind: 'vote-request', term: 5, pre: false, ...vote, committed: position },
    { kind: 'vote-request', term: 5, pre: true, ...vote, transfer: true },
    append,
    last,
    { kind: 'timeout-now', term: 5 },
    { kind: 'forward', term: 5, incarnation: 8, attempt: 9, command },
    { kind: 'forward-refused', term: 5, incarnation: 8, attempt: 9, reason: 'out-of-space' },
  ])('arrives as it was sent: $kind', (message) => {
    expect(pair().ask(message)).toEqual([message]);
  });

  test('is the paper’s call, a line of its own', () => {
    const n1 = new RpcCodec('n1');
    expect(n1.outgoing({ kind: 'vote-request', term: 5, pre: true, ...vote })).toEqual([
      {
        type: 'RequestVote',
        id: 1,
        from: 'n1',
        term: 4,
        lastLogIndex: 7,
        lastLogTerm: 3,
        preVote: true,
        committed: nowhere,
      },
    ]);
    expect(n1.outgoing(heartbeat)).toEqual([
      {
        type: 'AppendEntries',
        id: 2,
        from: 'n1',
        term: 5,
        prevLogIndex: 7,
        prevLogTerm: 3,
        entries: [],
        leaderCommit: 6,
      },
    ]);
  });

  test('of an unknown type is not for this node; what is no request is refused', () => {
    const n2 = new RpcCodec('n2');
    expect(n2.incoming({ type: 'Gossip', id: 1, term: 1 })).toEqual([]);
    const good = overTheWire(new RpcCodec('n1').outgoing(append)[0] ?? { re: 0, term: 0 });
    for (const wrong of [
      [],
      { ...(good as object), term: -1 },
      { ...(good as object), term: '5' },
      { ...(good as object), term: 4 },
      { ...(good as object), entries: [{ term: 5, command: 'x=1' }] },
      { ...(good as object), entries: [{ term: 2, command: null }] },
    ]) {
      expect(() => n2.incoming(wrong)).toThrow('expected');
    }
  });
});

describe('answers', () => {
  test('that say no more than the page asks for are enough', () => {
    const committed = nowhere;
    expect(answered(append, { term: 5, success: true })).toEqual([
      { kind: 'append-ack', term: 5, matched: 10 },
    ]);
    // The log is led back entry by entry.
    expect(answered(append, { term: 5, success: false })).toEqual([
      { kind: 'append-reject', term: 5, rejected: 7, hint: { index: 6, term: 3 } },
    ]);
    expect(answered(heartbeat, { term: 5, success: true })).toEqual([
      { kind: 'heartbeat-ack', term: 5, round: 3, matched: 7, missing: false },
    ]);
    expect(answered(last, { term: 5 })).toEqual([{ kind: 'append-ack', term: 5, matched: 7 }]);
    expect(answered({ ...last, isLast: false }, { term: 5 })).toEqual([
      { kind: 'snapshot-ack', term: 5, index: 7, stored: 5 },
    ]);
    expect(
      answered({ kind: 'vote-request', term: 5, pre: true, ...vote }, { term: 2, voteGranted: true }),
    ).toEqual([{ kind: 'vote', term: 5, voterTerm: 2, pre: true, granted: true, committed }]);
    // Some voters name the term in which they were asked.
    expect(
      answered({ kind: 'vote-request', term: 5, pre: false, ...vote }, { term: 2, voteGranted: true }),
    ).toEqual([{ kind: 'vote', term: 5, voterTerm: 2, pre: false, granted: true, committed }]);
    const question = { kind: 'read-index', term: 5, incarnation: 8, attempt: 9 } as const;
    expect(answered(question, { term: 5, index: 4 })).toEqual([
      { ...question, kind: 'read-index-answer', index: 4 },
    ]);
    expect(answered(question, { term: 5, index: null })).toEqual([
      { ...question, kind: 'read-index-refused' },
    ]);
  });

  test('cover no more than the request did', () => {
    expect(answered(append, { term: 5, success: true, matchIndex: 99 })).toMatchObject([{ matched: 10 }]);
    expect(answered(append, { term: 5, success: true, matchIndex: 8 })).toMatchObject([{ matched: 8 }]);
  });

  test('of a later term say that the term of the request is over, whatever else they say', () => {
    for (const message of [append, heartbeat, last]) {
      expect(answered(message, { term: 6, success: true })).toEqual([{ kind: 'stale', term: 6 }]);
    }
  });

  test('count once, and not on another connection', () => {
    const { n1, n2 } = pair();
    const [request] = n1.outgoing(heartbeat);
    const answer = { re: 1, term: 5, success: true };
    expect(request).toMatchObject({ id: 1 });
    expect(n1.incoming(answer)).toHaveLength(1);
    expect(n1.incoming(answer)).toEqual([]);
    n1.outgoing(heartbeat);
    n1.outgoingCalls.ended();
    expect(n1.incoming({ ...answer, re: 2 })).toEqual([]);

    n2.incoming({ type: 'ReadIndex', id: 1, from: 'n1', term: 5 });
    n2.incomingCalls.ended();
    const [question] = n2.incoming({ type: 'ReadIndex', id: 1, from: 'n1', term: 5 });
    const late = { kind: 'read-index-answer', term: 5, incarnation: 0, attempt: 1, index: 4 } as const;
    expect(n2.outgoing(late)).toEqual([]);
    expect(question).toMatchObject({ attempt: 2 });
    expect(n2.outgoing({ ...late, attempt: 2 })).toEqual([{ re: 1, term: 5, index: 4 }]);
  });

  test('to entries wait until the disk has them; one acknowledgement answers all that it covers', () => {
    const { ask, answer, n2 } = pair();
    ask(append);
    ask({
      ...append,
      previous: { index: 10, term: 5 },
      entries: [{ index: 11, term: 5, payload: { kind: 'no-op' } }],
    });
    expect(n2.outgoing({ kind: 'append-ack', term: 5, matched: 9 })).toEqual([]);
    expect(answer({ kind: 'append-ack', term: 5, matched: 11 })).toEqual([
      { kind: 'append-ack', term: 5, matched: 10 },
      { kind: 'append-ack', term: 5, matched: 11 },
    ]);
  });

  test('to a heartbeat say whether the logs agree before it, and are its own', () => {
    const { ask, answer } = pair();
    const [check, beat] = ask(heartbeat);
    ask({ ...heartbeat, round: 4 });
    expect(check).toEqual({ ...append, entries: [] });
    expect(beat).toMatchObject({ kind: 'heartbeat', round: 1, sent: position });
    const matched = { kind: 'heartbeat-ack', term: 5, matched: 5, missing: false } as const;
    expect(answer({ ...matched, round: 2 })).toEqual([{ ...matched, round: 4 }]);
    expect(answer({ kind: 'append-reject', term: 5, rejected: 7, hint: nowhere })).toEqual([
      { kind: 'heartbeat-ack', term: 5, round: 3, matched: 0, missing: true },
    ]);
    expect(answer({ ...matched, round: 1 })).toEqual([]);
  });

  test('to a vote that was disregarded once come with that to the next request in its term', () => {
    const { ask, n2 } = pair();
    const request = { kind: 'vote-request', term: 5, pre: false, ...vote } as const;
    ask(request);
    ask(request);
    const granted = {
      kind: 'vote',
      term: 5,
      voterTerm: 5,
      pre: false,
      granted: true,
      committed: nowhere,
    } as const;
    expect(n2.outgoing(granted)).toMatchObject([
      { re: 1, voteGranted: true },
      { re: 2, voteGranted: true },
    ]);
  });

  test('to the last piece of a snapshot come when it is installed', () => {
    const { ask, answer, n2 } = pair();
    ask({ ...last, isLast: false });
    expect(answer({ kind: 'snapshot-ack', term: 5, index: 7, stored: 0 })).toMatchObject([{ stored: 0 }]);
    ask(last);
    expect(n2.outgoing({ kind: 'snapshot-ack', term: 5, index: 7, stored: 5 })).toEqual([]);
    expect(answer({ kind: 'append-ack', term: 5, matched: 7 })).toEqual([
      { kind: 'append-ack', term: 5, matched: 7 },
    ]);
  });

  test('to a leader of an older term refuse all that it asked', () => {
    const { ask, answer } = pair();
    ask(append);
    ask(heartbeat);
    expect(answer({ kind: 'stale', term: 8 })).toEqual([
      { kind: 'stale', term: 8 },
      { kind: 'stale', term: 8 },
    ]);
  });
});
