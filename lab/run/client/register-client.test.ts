import { describe, expect, test } from '@jest/globals';
import type { RegisterRequest } from '@raft-lab/workloads';
import {
  EndpointError,
  type Endpoint,
  type EndpointResponse,
  type EndpointRequest,
} from '../../adapters/endpoint.ts';
import { registerClient, type RetryPolicy } from './register-client.ts';

type Scripted = EndpointResponse | EndpointError;
const ok: EndpointResponse = { status: 200, headers: {}, body: '{}' };
const refused: EndpointResponse = { status: 503, headers: {}, body: '{"type":"not-leader","leader":"n2"}' };
const lost = new EndpointError('timeout', 'no response');

/**
 * Returns a client whose requests receive the responses in `script`, in order. Also returns the list in which
 * the client's requests are collected.
 */
function scripted(...script: Scripted[]) {
  const sent: { node: string; request: EndpointRequest }[] = [];
  const endpoint = (node: string): Endpoint => ({
    send(request) {
      sent.push({ node, request });
      const next = script.shift() ?? lost;
      return next instanceof EndpointError ? Promise.reject(next) : Promise.resolve(next);
    },
  });
  return { sent, client: registerClient({ endpoint, timeNs: () => sent.length }) };
}

const write: RegisterRequest = { f: 'write', key: 'a b', value: 'v' };
const keyed: RetryPolicy = {
  first: 'n1',
  timeoutMs: 100,
  idempotencyKey: 'p1/7',
  next: (_previous, leader) => leader ?? 'n3',
};

describe('an operation', () => {
  test('without an idempotency key is attempted only once', async () => {
    const { sent, client } = scripted(lost, ok);
    const performed = await client.perform(write, { ...keyed, idempotencyKey: undefined });
    expect(performed.outcome).toEqual({ type: 'info', error: 'timeout' });
    expect(sent).toHaveLength(1);
    expect(sent[0]?.request.headers).not.toHaveProperty('idempotency-key');
  });

  test('with an idempotency key follows leader hints and reuses the key', async () => {
    const { sent, client } = scripted(lost, refused, ok);
    const performed = await client.perform(write, keyed);
    expect(performed.outcome.type).toBe('ok');
    expect(sent.map(({ node }) => node)).toEqual(['n1', 'n3', 'n2']);
    expect(new Set(sent.map(({ request }) => request.headers?.['idempotency-key']))).toEqual(
      new Set(['p1/7']),
    );
    expect(performed.attempts.map(({ node, result }) => `${node} ${result}`)).toEqual([
      'n1 timeout',
      'n3 503 not-leader',
      'n2 ok',
    ]);
  });

  test('stays unknown after a lost attempt, even if its last attempt was rejected', async () => {
    const { client } = scripted(lost, refused, refused);
    expect((await client.perform(write, keyed)).outcome).toEqual({ type: 'info', error: 'timeout' });
  });

  test('fails if every attempt was rejected', async () => {
    const { sent, client } = scripted(refused, refused, refused, ok);
    expect((await client.perform(write, keyed)).outcome).toMatchObject({
      type: 'fail',
      error: '503 not-leader',
    });
    expect(sent).toHaveLength(3);
  });

  test('that is a read has no idempotency key', async () => {
    const { sent, client } = scripted({ status: 200, headers: {}, body: '{"value":null}' });
    await client.perform({ f: 'read', key: 'x' }, keyed);
    expect(sent[0]?.request).toEqual({ method: 'GET', path: '/registers/x', timeoutMs: 100 });
  });

  test('has its register key escaped in the path', async () => {
    const { sent, client } = scripted(ok);
    await client.perform(write, keyed);
    expect(sent[0]?.request.path).toBe('/registers/a%20b');
  });
});
