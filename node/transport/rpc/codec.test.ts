import { describe, expect, test } from '@jest/globals';
import { votersOnly } from '../../core/configuration.ts';
import type { Message } from '../../core/messages.ts';
import { encodeCommand } from '../../registers/command.ts';
import { RpcCodec } from './codec.ts';
import type { RpcResponse, RpcLine } from './lines.ts';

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
const chunk = { kind: 'snapshot-chunk', term: 5, base: position, configuration, offset: 2 } as const;
const last = { ...chunk, data: Uint8Array.of(0, 200, 255), isLast: true };
const vote = { last: position, committed: nowhere, transfer: false } as const;

const overTheWire = (line: RpcLine): unknown => JSON.parse(JSON.stringify(line));

/** Returns n1's codec for peer n2, and n2's codec for peer n1. */
function pair() {
  const n1 = new RpcCodec('n1');
  const n2 = new RpcCodec('n2');
  return {
    n1,
    n2,
    /** Returns the messages that n2 receives when n1 sends `message`. */
    sendRequest: (message: Message) => n1.outgoing(message).flatMap((line) => n2.incoming(overTheWire(line))),
    /** Returns the messages that n1 receives when n2 sends `message`. */
    sendResponse: (message: Message) =>
      n2.outgoing(message).flatMap((line) => n1.incoming(overTheWire(line))),
  };
}

/** Returns the messages that n1 receives when a peer responds to `message` with only the given fields. */
function decodeResponse(message: Message, response: Omit<RpcResponse, 're'>): readonly Message[] {
  const n1 = new RpcCodec('n1');
  const [request] = n1.outgoing(message);
  return n1.incoming({ re: request !== undefined && 'id' in request ? request.id : 0, ...response });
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
  ])('round-trips: $kind', (message) => {
    expect(pair().sendRequest(message)).toEqual([message]);
  });

  test('is encoded as one line with the RPC fields of the paper', () => {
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

  test('is ignored if its type is unknown, and rejected if it is malformed', () => {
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

describe('responses', () => {
  test('need only the fields that docs/reference/rpc.md requires', () => {
    const committed = nowhere;
    expect(decodeResponse(append, { term: 5, success: true })).toEqual([
      { kind: 'append-ack', term: 5, matched: 10 },
    ]);
    // Without a hint, the leader backs up one entry at a time.
    expect(decodeResponse(append, { term: 5, success: false })).toEqual([
      { kind: 'append-reject', term: 5, rejected: 7, hint: { index: 6, term: 3 } },
    ]);
    expect(decodeResponse(heartbeat, { term: 5, success: true })).toEqual([
      { kind: 'heartbeat-ack', term: 5, round: 3, matched: 7, missing: false },
    ]);
    expect(decodeResponse(last, { term: 5 })).toEqual([{ kind: 'append-ack', term: 5, matched: 7 }]);
    expect(decodeResponse({ ...last, isLast: false }, { term: 5 })).toEqual([
      { kind: 'snapshot-ack', term: 5, index: 7, stored: 5 },
    ]);
    expect(
      decodeResponse({ kind: 'vote-request', term: 5, pre: true, ...vote }, { term: 2, voteGranted: true }),
    ).toEqual([{ kind: 'vote', term: 5, voterTerm: 2, pre: true, granted: true, committed }]);
    // Some implementations grant a vote but respond with the older term that they had when the request
    // arrived.
    expect(
      decodeResponse({ kind: 'vote-request', term: 5, pre: false, ...vote }, { term: 2, voteGranted: true }),
    ).toEqual([{ kind: 'vote', term: 5, voterTerm: 2, pre: false, granted: true, committed }]);
    const readIndex = { kind: 'read-index', term: 5, incarnation: 8, attempt: 9 } as const;
    expect(decodeResponse(readIndex, { term: 5, index: 4 })).toEqual([
      { ...readIndex, kind: 'read-index-answer', index: 4 },
    ]);
    expect(decodeResponse(readIndex, { term: 5, index: null })).toEqual([
      { ...readIndex, kind: 'read-index-refused' },
    ]);
  });

  test('cannot acknowledge more entries than the request contained', () => {
    expect(decodeResponse(append, { term: 5, success: true, matchIndex: 99 })).toMatchObject([
      { matched: 10 },
    ]);
    expect(decodeResponse(append, { term: 5, success: true, matchIndex: 8 })).toMatchObject([{ matched: 8 }]);
  });

  test('with a higher term make the request stale, regardless of their other fields', () => {
    for (const message of [append, heartbeat, last]) {
      expect(decodeResponse(message, { term: 6, success: true })).toEqual([{ kind: 'stale', term: 6 }]);
    }
  });

  test('count only once, and only on the connection of their request', () => {
    const { n1, n2 } = pair();
    const [request] = n1.outgoing(heartbeat);
    const response = { re: 1, term: 5, success: true };
    expect(request).toMatchObject({ id: 1 });
    expect(n1.incoming(response)).toHaveLength(1);
    expect(n1.incoming(response)).toEqual([]);
    n1.outgoing(heartbeat);
    n1.outgoingCalls.ended();
    expect(n1.incoming({ ...response, re: 2 })).toEqual([]);

    n2.incoming({ type: 'ReadIndex', id: 1, from: 'n1', term: 5 });
    n2.incomingCalls.ended();
    const [readIndex] = n2.incoming({ type: 'ReadIndex', id: 1, from: 'n1', term: 5 });
    const late = { kind: 'read-index-answer', term: 5, incarnation: 0, attempt: 1, index: 4 } as const;
    expect(n2.outgoing(late)).toEqual([]);
    expect(readIndex).toMatchObject({ attempt: 2 });
    expect(n2.outgoing({ ...late, attempt: 2 })).toEqual([{ re: 1, term: 5, index: 4 }]);
  });

  test('to appends wait until the entries are durable, and one acknowledgement covers several appends', () => {
    const { sendRequest, sendResponse, n2 } = pair();
    sendRequest(append);
    sendRequest({
      ...append,
      previous: { index: 10, term: 5 },
      entries: [{ index: 11, term: 5, payload: { kind: 'no-op' } }],
    });
    expect(n2.outgoing({ kind: 'append-ack', term: 5, matched: 9 })).toEqual([]);
    expect(sendResponse({ kind: 'append-ack', term: 5, matched: 11 })).toEqual([
      { kind: 'append-ack', term: 5, matched: 10 },
      { kind: 'append-ack', term: 5, matched: 11 },
    ]);
  });

  test('to a heartbeat report whether the logs match, and belong to exactly that heartbeat', () => {
    const { sendRequest, sendResponse } = pair();
    const [check, beat] = sendRequest(heartbeat);
    sendRequest({ ...heartbeat, round: 4 });
    expect(check).toEqual({ ...append, entries: [] });
    expect(beat).toMatchObject({ kind: 'heartbeat', round: 1, sent: position });
    const matched = { kind: 'heartbeat-ack', term: 5, matched: 5, missing: false } as const;
    expect(sendResponse({ ...matched, round: 2 })).toEqual([{ ...matched, round: 4 }]);
    expect(sendResponse({ kind: 'append-reject', term: 5, rejected: 7, hint: nowhere })).toEqual([
      { kind: 'heartbeat-ack', term: 5, round: 3, matched: 0, missing: true },
    ]);
    expect(sendResponse({ ...matched, round: 1 })).toEqual([]);
  });

  test('to an ignored vote request are sent when the candidate retries in the same term', () => {
    const { sendRequest, n2 } = pair();
    const request = { kind: 'vote-request', term: 5, pre: false, ...vote } as const;
    sendRequest(request);
    sendRequest(request);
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

  test('to the last snapshot chunk are sent once the snapshot is installed', () => {
    const { sendRequest, sendResponse, n2 } = pair();
    sendRequest({ ...last, isLast: false });
    expect(sendResponse({ kind: 'snapshot-ack', term: 5, index: 7, stored: 0 })).toMatchObject([
      { stored: 0 },
    ]);
    sendRequest(last);
    expect(n2.outgoing({ kind: 'snapshot-ack', term: 5, index: 7, stored: 5 })).toEqual([]);
    expect(sendResponse({ kind: 'append-ack', term: 5, matched: 7 })).toEqual([
      { kind: 'append-ack', term: 5, matched: 7 },
    ]);
  });

  test('to a stale leader reject all of its pending requests', () => {
    const { sendRequest, sendResponse } = pair();
    sendRequest(append);
    sendRequest(heartbeat);
    expect(sendResponse({ kind: 'stale', term: 8 })).toEqual([
      { kind: 'stale', term: 8 },
      { kind: 'stale', term: 8 },
    ]);
  });
});

test('ignored pre-vote requests do not take the responses to all later ones', () => {
  const { n1, n2, sendRequest } = pair();
  const request = { kind: 'vote-request', term: 5, pre: true, ...vote } as const;
  for (let ignored = 0; ignored < 50; ignored += 1) sendRequest(request);
  const attempts = [1, 2].map(() => {
    const [line] = n1.outgoing({ ...request, term: 6 });
    if (line === undefined || 're' in line) throw new Error('expected a request');
    n2.incoming(overTheWire(line));
    return n2
      .outgoing({ kind: 'vote', term: 6, voterTerm: 5, pre: true, granted: true, committed: nowhere })
      .some((response) => 're' in response && response.re === line.id);
  });
  expect(attempts).toContain(true);
});
