import { expect, test } from '@jest/globals';
import { expectGolden } from '../../support/testing/golden.ts';
import type { Exchange } from './exchange.ts';
import {
  holds,
  notSwapped,
  problemTypeOf,
  refused,
  swapped,
  type ResponseExpectation,
} from './expectations.ts';
import { Mismatch } from './mismatch.ts';

const respondedWith = (status: number, body: string): Exchange => ({
  node: 'n1',
  request: { method: 'GET', path: '/registers/x', timeoutMs: 1_000 },
  outcome: { kind: 'answer', answer: { status, headers: {}, body } },
});
const closed: Exchange = { ...respondedWith(0, ''), outcome: { kind: 'none', code: 'closed', message: '' } };

const longValue = 'a'.repeat(100);
const mismatches: Readonly<Record<string, readonly [ResponseExpectation, Exchange]>> = {
  'different value': [holds('one'), respondedWith(200, '{"value":"two"}')],
  'long value': [holds(longValue), respondedWith(200, JSON.stringify({ value: `${longValue.slice(1)}b` }))],
  'different status': [swapped, respondedWith(409, '{"swapped":true}')],
  'missing current value': [notSwapped('one'), respondedWith(200, '{"swapped":false}')],
  'type and status disagree': [
    refused('too-large', 'bad-request'),
    respondedWith(400, '{"type":"too-large"}'),
  ],
  'no response': [holds(null), closed],
  'empty body': [holds(null), respondedWith(200, '')],
  'array body': [holds(null), respondedWith(200, '[null]')],
};

test('a mismatch describes the expected and the actual response', () => {
  const lines = Object.entries(mismatches).map(([name, [expectation, exchange]]) => {
    try {
      expectation(exchange);
    } catch (error) {
      if (error instanceof Mismatch) return `${name}: ${error.message}\n`;
      throw error;
    }
    throw new Error(`${name}: no mismatch`);
  });
  expectGolden(lines.join(''), new URL('testdata/mismatches.txt', import.meta.url));
});

test('a problem type is recognised only with its matching HTTP status', () => {
  expect(problemTypeOf(respondedWith(503, '{"type":"not-leader"}'))).toBe('not-leader');
  expect(problemTypeOf(respondedWith(500, '{"type":"not-leader"}'))).toBeUndefined();
  expect(problemTypeOf(respondedWith(503, '{"type":"toString"}'))).toBeUndefined();
  expect(problemTypeOf(respondedWith(503, ''))).toBeUndefined();
  expect(problemTypeOf(closed)).toBeUndefined();
});
