import { expect, test } from '@jest/globals';
import { seededRandom } from '@raft-lab/workloads';
import { fixedOrder, InputQueue, randomOrder, type InputOrder } from './input-queue.ts';

/** `a` and `b` come through the same connection. */
function taken(order?: InputOrder): string {
  const queue = new InputQueue<string>(order);
  queue.add('t', 'tick');
  queue.add('t', 'tick');
  queue.add('a', 'request', 'n2');
  queue.add('b', 'request', 'n2');
  queue.add('r', 'response', 'n2');
  return Array.from({ length: 5 }, () => queue.take()).join('');
}

test('inputs come in the order of arrival, or of the given kinds', () => {
  expect(taken()).toBe('tabr');
  expect(taken(fixedOrder(['response', 'request']))).toBe('rabt');
});

test('seeds give every order that keeps the order of each connection, and no other', () => {
  const orders = new Set(Array.from({ length: 200 }, (_, seed) => taken(randomOrder(seededRandom(seed)))));
  expect(orders.size).toBe(12);
  for (const order of orders) expect(order).toMatch(/a.*b/);
});
