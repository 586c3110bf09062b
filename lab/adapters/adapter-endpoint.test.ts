import { once } from 'node:events';
import { createServer, type AddressInfo } from 'node:net';
import { expect, test } from '@jest/globals';
import type { Adapter, AdapterStatus } from './adapter.ts';
import { EndpointError } from './endpoint.ts';
import type { MembershipCoordinator } from './membership/coordinator.ts';
import { fakeStore, voting } from './membership/testdata/fake-store.ts';
import { AdapterEndpoint } from './adapter-endpoint.ts';

const ok = { status: 200, headers: {}, body: '{"from":"the node"}' };

/**
 * Returns an endpoint for a fake key-value store in memory. `calls` overrides methods of its adapter, and
 * `send` supplies the node's HTTP responses.
 */
function endpoint(
  calls: Partial<Adapter> = {},
  send = () => Promise.resolve(ok),
  joins?: MembershipCoordinator,
) {
  const values = new Map<string, string>();
  const adapter: Adapter = {
    launch: () => ({}),
    read: (_node, key) => Promise.resolve(values.get(key) ?? null),
    write: (_node, key, value) => Promise.resolve(void values.set(key, value)),
    compareAndSet(_node, key, from, to) {
      const found = values.get(key) ?? null;
      if (found !== from) return Promise.resolve({ found });
      values.set(key, to);
      return Promise.resolve(true);
    },
    status: () => Promise.resolve({ role: 'leader', leader: 'n1', term: 3 }),
    ...calls,
  };
  const client = { origin: 'http://127.0.0.1:1', send };
  return new AdapterEndpoint(adapter, {
    id: 'n1',
    token: 't',
    client,
    peer: client,
    joins,
    preparation: { isDone: false },
  });
}

async function call(to: AdapterEndpoint, method: 'GET' | 'PUT' | 'POST', path: string, body?: object) {
  const response = await to.send({
    method,
    path,
    timeoutMs: 200,
    ...(body && { body: JSON.stringify(body) }),
  });
  return { status: response.status, ...(JSON.parse(response.body) as object) };
}

test('translates the requests of the contract into adapter calls', async () => {
  const node = endpoint();
  expect(await call(node, 'GET', '/registers/a%2Eb')).toEqual({ status: 200, value: null });
  expect(await call(node, 'PUT', '/registers/a.b', { value: 'one' })).toEqual({ status: 200 });
  const swap = { from: 'one', to: 'two' };
  expect(await call(node, 'POST', '/registers/a.b/cas', swap)).toEqual({ status: 200, swapped: true });
  expect(await call(node, 'POST', '/registers/a.b/cas', swap)).toEqual({
    status: 200,
    swapped: false,
    value: 'two',
  });
  expect(await call(node, 'GET', '/status')).toEqual({
    status: 200,
    id: 'n1',
    role: 'leader',
    leader: 'n1',
    term: 3,
    features: [],
  });
});

test.each([
  ['with-data', [7, 7, 7, 7, 8, 3]],
  // A candidate that was cut off had a term that the cluster may never reach.
  ['empty', [7, 7, undefined, 5, 8, 3]],
])('the terms of a node that rejoins %s are %j', async (rejoin, expected) => {
  const membership = { isOutside: false, timesJoined: 0, term: 7 };
  const joins = {
    rejoin,
    standingOf: () => (membership.isOutside ? 'outside' : 'member'),
    timesJoined: () => membership.timesJoined,
  } as unknown as MembershipCoordinator;
  const status = () => Promise.resolve({ role: 'follower', leader: null, term: membership.term } as const);
  const node = endpoint({ status }, undefined, joins);
  const terms = [];
  // Once the node has caught up, a decrease of its term is its bug, and shows.
  const later = [{ isOutside: false, term: 0 }, { term: 5 }, { term: 8 }, { term: 3 }];
  for (const change of [{}, { isOutside: true, timesJoined: 1 }, ...later]) {
    Object.assign(membership, change);
    terms.push(((await call(node, 'GET', '/status')) as { term?: number }).term);
  }
  expect(terms).toEqual(expected);
});

test.each<[AdapterStatus, object]>([
  [{ role: 'leader' }, { role: 'leader', leader: 'n1' }],
  [
    { role: 'leader', term: 0 },
    { role: 'leader', leader: 'n1' },
  ],
  [{ leader: 'n1' }, { leader: 'n1' }],
  [{ leader: '' }, { leader: null }],
  [
    { role: 'candidate', term: 9 },
    { role: 'candidate', leader: null, term: 9, persistedTerm: 7 },
  ],
])('invents no role, term or durability for the status %j', async (own, expected) => {
  const statuses: AdapterStatus[] = [{ role: 'leader', term: 7 }];
  const node = endpoint({ status: () => Promise.resolve(statuses.shift() ?? own) });
  await call(node, 'GET', '/status');
  expect(await call(node, 'GET', '/status')).toEqual({ status: 200, id: 'n1', features: [], ...expected });
});

test('with only a read and a write, a node is ready once it keeps a connection open', async () => {
  await using server = createServer().once('connection', (socket) => socket.destroy());
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const never = () => new Promise<never>(() => undefined);
  const client = { origin: `http://127.0.0.1:${(server.address() as AddressInfo).port}`, send: never };
  const node = new AdapterEndpoint(
    { launch: () => ({}), read: never, write: never },
    { id: 'n1', token: 't', client, peer: client, joins: undefined },
  );
  const status = () => node.send({ method: 'GET', path: '/status', timeoutMs: 10_000 });
  await expect(status()).rejects.toMatchObject({ code: 'not-sent' });
  expect(JSON.parse((await status()).body)).toEqual({
    id: 'n1',
    features: [],
    leader: null,
    hasStatus: false,
  });
  expect(await call(node, 'POST', '/registers/x/cas', { from: 'a', to: 'b' })).toMatchObject({ status: 405 });
});

test('returns a definite error only if the adapter refuses the request', async () => {
  const refusing = endpoint({
    write: (node) => Promise.resolve().then(() => node.refuse('not-leader', 'try n2', 'n2')),
  });
  expect(await call(refusing, 'PUT', '/registers/x', { value: 'v' })).toMatchObject({
    status: 503,
    type: 'not-leader',
    leader: 'n2',
  });
  const failing = endpoint({ write: () => Promise.reject(new TypeError('no such field')) });
  expect(await call(failing, 'PUT', '/registers/x', { value: 'v' })).toMatchObject({
    status: 500,
    type: 'about:blank',
    title: 'no such field',
  });
  expect(await call(failing, 'POST', '/snapshot')).toMatchObject({ status: 501, type: 'unsupported' });
});

test('reports `closed` instead of `not-sent` if an earlier call of the same request was sent', async () => {
  const responses = [
    () => Promise.resolve(ok),
    () => Promise.reject(new EndpointError('not-sent', 'refused')),
  ];
  const write: Adapter['write'] = async (node) => {
    await node.http('POST', '/lock');
    await node.http('PUT', '/value');
  };
  const send = () => responses.shift()?.() ?? Promise.reject(new EndpointError('not-sent', 'refused'));
  const node = endpoint({ write }, send);
  const writing = () =>
    node.send({ method: 'PUT', path: '/registers/x', body: '{"value":"v"}', timeoutMs: 200 });
  await expect(writing()).rejects.toMatchObject({ code: 'closed' });
  await expect(writing()).rejects.toMatchObject({ code: 'not-sent' });
});

test('times out if the adapter never returns', async () => {
  const node = endpoint({ read: () => new Promise(() => undefined) });
  await expect(node.send({ method: 'GET', path: '/registers/x', timeoutMs: 20 })).rejects.toMatchObject({
    code: 'timeout',
  });
});

test('refuses operations until the cluster is prepared, and does not prepare it again', async () => {
  let calls = 0;
  const node = endpoint({
    prepareCluster: () => (++calls === 1 ? Promise.reject(new Error('busy')) : Promise.resolve()),
  });
  expect(await call(node, 'GET', '/status')).toMatchObject({ status: 200 });
  expect(await call(node, 'PUT', '/registers/x', { value: 'one' })).toMatchObject({ status: 503 });
  for (const _ of [1, 2])
    expect(await call(node, 'GET', '/registers/x')).toEqual({ status: 200, value: null });
  expect(calls).toBe(2);
});

test('an operation that the API lacks is rejected with a status that guarantees that it had no effect', async () => {
  const node = endpoint({ compareAndSet: (handle) => handle.refuse('unsupported', 'absent key') });
  expect(await call(node, 'POST', '/registers/x/cas', { from: null, to: 'one' })).toMatchObject({
    status: 405,
    type: 'method-not-allowed',
  });
});

test('a status whose indexes were read at different times does not show a truncated log', async () => {
  const own = { role: 'follower', leader: null, lastLogIndex: 7, commitIndex: 8 } as const;
  const node = endpoint({ status: () => Promise.resolve(own) });
  expect(await call(node, 'GET', '/status')).toMatchObject({ lastLogIndex: 8, commitIndex: 8 });
});

test.each([
  ['lost', () => Promise.reject(new Error('timeout')), { role: 'leader' }],
  ['confirmed', () => Promise.resolve(), { role: 'idle', voters: [] }],
])('the status of a leader whose removal was %s', async (_, remove, status) => {
  const node = endpoint({}, undefined, (await fakeStore(['add'], { remove })).joins);
  await call(node, 'PUT', '/membership', voting(2, 3));
  expect(await call(node, 'GET', '/status')).toMatchObject(status);
});
