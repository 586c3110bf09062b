import { describe, expect, test } from '@jest/globals';
import type { RegisterRequest } from '@raft-lab/workloads';
import { EndpointError } from '../../adapters/endpoint.ts';
import { outcomeOfResponse, outcomeOfError } from './outcome.ts';

const read: RegisterRequest = { f: 'read', key: 'x' };
const write: RegisterRequest = { f: 'write', key: 'x', value: 'v' };
const cas: RegisterRequest = { f: 'cas', key: 'x', from: null, to: 'v' };
const response = (status: number, body: unknown) => ({
  status,
  headers: {},
  body: typeof body === 'string' ? body : JSON.stringify(body),
});

describe('the outcome table', () => {
  test.each<[string, RegisterRequest, unknown, unknown]>([
    ['a read', read, { value: 'v' }, { f: 'read', value: 'v' }],
    ['a read of an unwritten key', read, { value: null }, { f: 'read', value: null }],
    ['a write', write, {}, { f: 'write', value: 'v' }],
    ['a successful compare-and-set', cas, { swapped: true }, { f: 'cas', value: { swapped: true } }],
    [
      'a compare-and-set that did not match',
      cas,
      { swapped: false, value: 'w' },
      { f: 'cas', value: { swapped: false, value: 'w' } },
    ],
    [
      'a mismatch without the current value',
      cas,
      { swapped: false },
      { f: 'cas', value: { swapped: false } },
    ],
  ])('a 200 response to %s is ok', (_name, request, body, value) => {
    expect(outcomeOfResponse(request, response(200, body))).toEqual({ type: 'ok', answer: value });
  });

  test.each([
    [400, 'bad-request'],
    [413, 'too-large'],
    [503, 'not-leader'],
    [503, 'no-leader'],
    [503, 'out-of-space'],
  ])('%i %s is a definite failure', (status, type) => {
    expect(outcomeOfResponse(write, response(status, { type }))).toEqual({
      type: 'fail',
      error: `${status} ${type}`,
    });
  });

  test('a rejection may name the leader', () => {
    expect(outcomeOfResponse(write, response(503, { type: 'not-leader', leader: 'n2' }))).toMatchObject({
      type: 'fail',
      leader: 'n2',
    });
  });

  test.each<[string, number, unknown]>([
    ['504 maybe', 504, { type: 'maybe' }],
    ['a 503 without a type', 503, 'Service Unavailable'],
    ['a listed type under another status', 500, { type: 'not-leader' }],
    ['an unlisted type', 503, { type: 'busy' }],
    ['a 501, which is not valid for register requests', 501, { type: 'unsupported' }],
    ['a 500', 500, { type: 'about:blank' }],
    ['a redirect', 302, ''],
  ])('%s is unknown', (_name, status, body) => {
    expect(outcomeOfResponse(write, response(status, body))).toMatchObject({ type: 'info' });
  });

  test.each<[RegisterRequest, unknown]>([
    [read, 'hello'],
    [read, {}],
    [read, { value: 3 }],
    [write, '[]x'],
    [cas, { swapped: 'yes' }],
  ])('a 200 response to %j with the body %j is unknown, and violates the contract', (request, body) => {
    expect(outcomeOfResponse(request, response(200, body))).toMatchObject({
      type: 'info',
      broken: { problem: expect.stringContaining('expected') },
    });
  });

  test('a transport error is a definite failure only if the request was never sent', () => {
    expect(outcomeOfError(new EndpointError('not-sent', ''))).toEqual({ type: 'fail', error: 'not-sent' });
    expect(outcomeOfError(new EndpointError('closed', ''))).toEqual({ type: 'info', error: 'closed' });
    expect(outcomeOfError(new EndpointError('timeout', ''))).toEqual({ type: 'info', error: 'timeout' });
  });
});
