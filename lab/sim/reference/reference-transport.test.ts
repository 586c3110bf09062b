import { expect, test } from '@jest/globals';
import type { Message } from '@raft-lab/node/core/messages.ts';
import type { Payload } from '../cluster/peer-message.ts';
import { ReferenceTransport } from './reference-transport.ts';

const append = (index: number): Message => ({
  kind: 'append',
  term: 1,
  previous: { index: index - 1, term: 1 },
  entries: [{ index, term: 1, payload: { kind: 'no-op' } }],
  commit: 0,
});

test('pairs each response with its request, also after reordering and redelivery', () => {
  const [leader, follower] = [new ReferenceTransport('n1'), new ReferenceTransport('n2')];
  const [first, second] = [leader.encode('n2', append(2), true), leader.encode('n2', append(3), true)];
  const respond = (id: number, requests: readonly Payload[], response: Message) => {
    for (const payload of requests) follower.decode({ kind: 'request', id, peer: 'n1', payload });
    return follower.encode('n1', response, true).map(({ re, line }) => [re, line?.fields.success]);
  };
  expect([
    respond(7, second, { kind: 'append-reject', term: 1, rejected: 2, hint: { index: 1, term: 1 } }),
    respond(8, first, { kind: 'append-ack', term: 1, matched: 2 }),
    respond(9, second, { kind: 'append-ack', term: 1, matched: 3 }),
  ]).toEqual([[[7, false]], [[8, true]], [[9, true]]]);
});
