import { expect, test } from '@jest/globals';
import { votersOnly } from '../core/configuration.ts';
import type { Message } from '../core/messages.ts';
import { decode, encode } from '../encoding/formats.ts';
import { messageFormat } from './messages.ts';

const position = { index: 7, term: 3 };
const entry = { index: 8, term: 4, payload: { kind: 'no-op' } } as const;
const request = { term: 5, incarnation: 11, attempt: 12 };

/** One message of each kind. Fields have distinct values, so that swapped fields are detected. */
const messages: { readonly [Kind in Message['kind']]: Message & { readonly kind: Kind } } = {
  'vote-request': {
    kind: 'vote-request',
    term: 5,
    pre: true,
    last: { index: 9, term: 4 },
    committed: position,
    transfer: false,
  },
  vote: { kind: 'vote', term: 5, voterTerm: 4, pre: false, granted: true, committed: position },
  append: { kind: 'append', term: 5, previous: position, entries: [entry], commit: 6 },
  'append-ack': { kind: 'append-ack', term: 5, matched: 8 },
  'append-reject': { kind: 'append-reject', term: 5, rejected: 9, hint: position },
  heartbeat: { kind: 'heartbeat', term: 5, round: 2, commit: 7, sent: { index: 8, term: 4 } },
  'heartbeat-ack': { kind: 'heartbeat-ack', term: 5, round: 2, matched: 8, missing: true },
  'snapshot-chunk': {
    kind: 'snapshot-chunk',
    term: 5,
    base: position,
    configuration: votersOnly(['n1', 'n2']),
    offset: 1,
    data: Uint8Array.of(1, 2, 3),
    isLast: true,
  },
  'snapshot-ack': { kind: 'snapshot-ack', term: 5, index: 7, stored: 4 },
  'timeout-now': { kind: 'timeout-now', term: 5 },
  stale: { kind: 'stale', term: 5 },
  forward: { kind: 'forward', ...request, command: Uint8Array.of(4, 5) },
  'forward-refused': { kind: 'forward-refused', ...request, reason: 'out-of-space' },
  'read-index': { kind: 'read-index', ...request },
  'read-index-answer': { kind: 'read-index-answer', ...request, index: 7 },
  'read-index-refused': { kind: 'read-index-refused', ...request },
};

test.each(Object.values(messages))('$kind round-trips', (message) => {
  const read = decode(messageFormat, encode(messageFormat, message));
  // Compare as plain arrays, because bytes may be decoded as another subclass of Uint8Array.
  const plain = (value: Message): unknown =>
    JSON.parse(
      JSON.stringify(value, (_, part: unknown) => (part instanceof Uint8Array ? Array.from(part) : part)),
    );
  expect(plain(read)).toEqual(plain(message));
});
