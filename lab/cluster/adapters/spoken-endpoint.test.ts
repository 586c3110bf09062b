import { expect, test } from '@jest/globals';
import type { Adapter } from './adapter.ts';
import { EndpointError } from './endpoint.ts';
import type { Joins } from './joins.ts';
import { SpokenEndpoint } from './spoken-endpoint.ts';

const ok = { status: 200, headers: {}, body: '{"from":"the node"}' };

/** A system that keeps its values here, with some of its calls replaced, and a node that answers as it is told. */
function endpoint(calls: Partial<Adapter> = {}, send = () => Promise.resolve(ok), joins?: Joins) {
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
  return new SpokenEndpoint(adapter, { id: 'n1', token: 't', client, peer: client, joins });
}

async function call(to: SpokenEndpoint, method: 'GET' | 'PUT' | 'POST', path: string, body?: object) {
  const answer = await to.send({ method, path, timeoutMs: 200, ...(body && { body: JSON.stringify(body) }) });
  return { status: answer.status, ...(JSON.parse(answer.body) as object) };
}

test('the calls of the contract become those of the adapter', async () => {
  const node = endpoint();
  expect(await call(node, 'GET', '/registers/a%2Eb')).toEqual({ status: 200, value: null });
  expect(await call(node, 'PUT', '/registers/a.b', { value: 'one' })).toEqual({ status: 200 });
  const swap = { from: 'one', to: 'two' };
  expect(await call(node, 'POST', '/registers/a.b/cas', swap)).toEqual({ status: 200, swapped: true });
  expect(await call(node, 'POST', '/registers/a.b/cas', swap)).toEqual({
    ...{ status: 200, swapped: false, value: 'two' },
  });
  expect(await call(node, 'GET', '/status')).toEqual({
    ...{ status: 200, id: 'n1', role: 'leader', leader: 'n1', term: 3, features: [] },
  });
});

test('a node that is added again with an empty disk keeps its term until it has that of the others', async () => {
  const standing = { isOutside: false, timesJoined: 0, term: 7 };
  const joins = {
    ...{ isOutside: () => standing.isOutside, timesJoined: () => standing.timesJoined },
    standing: () => Promise.resolve({}),
  } as unknown as Joins;
  const status = () => Promise.resolve({ role: 'follower', leader: null, term: standing.term } as const);
  const node = endpoint({ status }, undefined, joins);
  const termAfter = async (change: Partial<typeof standing>) => {
    Object.assign(standing, change);
    return call(node, 'GET', '/status');
  };
  expect(await termAfter({})).toMatchObject({ term: 7 });
  expect(await termAfter({ isOutside: true, timesJoined: 1 })).toMatchObject({ term: 7 });
  expect(await termAfter({ isOutside: false, term: 0 })).toMatchObject({ term: 7 });
  expect(await termAfter({ term: 8 })).toMatchObject({ term: 8 });
  // From then on a term that goes back is its own mistake.
  expect(await termAfter({ term: 3 })).toMatchObject({ term: 3 });
});

test('a node that cannot tell its term keeps the last one', async () => {
  const said = [{ term: 7 }, {}];
  const node = endpoint({
    status: () => Promise.resolve({ role: 'follower', leader: null, ...said.shift() }),
  });
  expect(await call(node, 'GET', '/status')).toMatchObject({ term: 7 });
  expect(await call(node, 'GET', '/status')).toMatchObject({ term: 7 });
});

test('only what the adapter refuses is certain not to have happened', async () => {
  const refusing = endpoint({
    write: (node) => Promise.resolve().then(() => node.refuse('not-leader', 'ask n2', 'n2')),
  });
  expect(await call(refusing, 'PUT', '/registers/x', { value: 'v' })).toMatchObject({
    ...{ status: 503, type: 'not-leader', leader: 'n2' },
  });
  const failing = endpoint({ write: () => Promise.reject(new TypeError('no such field')) });
  expect(await call(failing, 'PUT', '/registers/x', { value: 'v' })).toMatchObject({
    ...{ status: 500, type: 'about:blank', title: 'no such field' },
  });
  expect(await call(failing, 'POST', '/snapshot')).toMatchObject({ status: 501, type: 'unsupported' });
});

test('a second request that was not sent leaves open what the first one did', async () => {
  const answers = [() => Promise.resolve(ok), () => Promise.reject(new EndpointError('not-sent', 'refused'))];
  const write: Adapter['write'] = async (node) => {
    await node.http('POST', '/lock');
    await node.http('PUT', '/value');
  };
  const send = () => answers.shift()?.() ?? Promise.reject(new EndpointError('not-sent', 'refused'));
  const node = endpoint({ write }, send);
  const writing = () =>
    node.send({ method: 'PUT', path: '/registers/x', body: '{"value":"v"}', timeoutMs: 200 });
  await expect(writing()).rejects.toMatchObject({ code: 'closed' });
  await expect(writing()).rejects.toMatchObject({ code: 'not-sent' });
});

test('an adapter that never answers ends with its time', async () => {
  const node = endpoint({ read: () => new Promise(() => undefined) });
  await expect(node.send({ method: 'GET', path: '/registers/x', timeoutMs: 20 })).rejects.toMatchObject({
    code: 'timeout',
  });
});
