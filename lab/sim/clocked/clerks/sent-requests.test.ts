import { expect, test } from '@jest/globals';
import { type ClerkCall, type ClerkResult, backgroundKey } from './clerk-call.ts';
import { SentRequests } from './sent-requests.ts';

type Sent = readonly [
  clerk: number,
  f: ClerkCall['input']['f'],
  attempts: string,
  result?: ClerkResult,
  key?: string,
];

/** Each letter of `attempts` stands for the arguments of one request. Returns those of the late requests. */
function lateOf(...calls: Sent[]): string {
  const sent = new SentRequests();
  for (const [clerk, f, attempts, result, key = 'x'] of calls) {
    const input = { f, key, value: '', version: undefined };
    const call = { clerk, input, call: 0, return: 0, ...(result && { result }) };
    for (const content of attempts) {
      const request = { clerk, content, deliverCopy: () => undefined };
      // A request is seen again for as long as it waits.
      sent.add(call, request);
      sent.add(call, request);
    }
  }
  return sent
    .late()
    .map(({ request }) => request.content)
    .join('');
}

test("each clerk's last Get and last write are copied, in their order", () => {
  expect(
    lateOf(
      [1, 'put', 'aa', {}],
      [1, 'get', 'b', {}],
      [2, 'put', 'c', {}],
      [1, 'append', 'd', {}],
      [1, 'put', 'e'],
    ),
  ).toBe('bcd');
});

test('nothing is copied until a write has been retried with the same arguments', () => {
  expect(lateOf([1, 'put', 'a', {}], [1, 'get', 'bb', {}])).toBe('');
  expect(lateOf([1, 'put', 'a', {}], [2, 'put', 'bb'])).toBe('a');
});

test('nothing is copied if the retry of any write differs', () => {
  expect(lateOf([1, 'put', 'aa', {}], [2, 'put', 'bc', {}])).toBe('');
});

test('a rejected Put, a Get whose retry differs, and a write in the background are not copied', () => {
  expect(
    lateOf(
      [1, 'put', 'aa', { err: 'ErrMaybe' }],
      [1, 'put', 'b', { err: 'ErrVersion' }],
      [2, 'put', 'c', { err: 'ErrNoKey' }],
      [2, 'get', 'de', {}],
      [5, 'put', 'f', { err: 'OK' }, backgroundKey],
    ),
  ).toBe('a');
});
