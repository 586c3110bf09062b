import { expect, test } from '@jest/globals';
import { AdapterEndpoint } from '../../adapters/adapter-endpoint.ts';
import type { Adapter } from '../../adapters/adapter.ts';
import { EndpointError, type Endpoint } from '../../adapters/endpoint.ts';
import { Refusal } from '../../adapters/refusal.ts';
import { OpenRequests } from '../open-requests.ts';
import { StatusParser } from './status-parser.ts';
import { storeClient } from './choose-client.ts';
import type { StoreClient } from './store-client.ts';

const timeoutMs = 60_000;
const unused = (): never => {
  throw new Error('unused');
};

/** Returns the endpoint of a store whose every operation ends as `result` does. */
function endpointOf(result: () => Promise<never>): AdapterEndpoint {
  const adapter: Adapter = {
    launch: unused,
    read: result,
    write: result,
    compareAndSet: result,
    status: result,
    transfer: result,
    digest: result,
  };
  const port = { origin: 'http://127.0.0.1:1', send: unused };
  return new AdapterEndpoint(adapter, { id: 'n1', token: '', client: port, peer: port, joins: undefined });
}

function outcomesOf(client: StoreClient): Promise<unknown[]> {
  return Promise.all([
    client.perform({ f: 'read', key: 'a/b' }, timeoutMs),
    client.perform({ f: 'write', key: 'a/b', value: 'v' }, timeoutMs),
    client.perform({ f: 'cas', key: 'a/b', from: null, to: 'v' }, timeoutMs),
    client.perform({ f: 'append', key: 'a/b', value: 'v' }, timeoutMs),
    client.status(new StatusParser(false), timeoutMs),
    client.membership(timeoutMs),
    client.changeMembership({ voters: ['n1'], learners: [] }, '"0"', timeoutMs),
    client.takeSnapshot(timeoutMs),
    client.transfer('n2', timeoutMs),
    client.maintain(timeoutMs),
    client.digest(timeoutMs),
  ]);
}

test.each<[string, unknown, unknown]>([
  ['a value', 'v', { type: 'ok' }],
  ['no value', null, { type: 'ok' }],
  ['nothing', undefined, { type: 'info', broken: { body: '{}' } }],
  ['a boolean', true, { type: 'info' }],
  ['a status', { role: 'leader', term: 2, commitIndex: undefined }, { type: 'info' }],
  ['a status with a wrong term', { role: 'leader', term: 1.5 }, { type: 'info' }],
  ['a digest', { appliedIndex: 3, appliedHash: 'h' }, { type: 'info' }],
  ['a refusal', new Refusal('not-leader', 'go to n2', 'n2'), { type: 'fail', leader: 'n2' }],
  ['a refusal as unsupported', new Refusal('unsupported', 'no'), { type: 'fail' }],
  ['a refusal that promises nothing', new Refusal('maybe', 'late'), { type: 'info' }],
  ['an error with a secret', new TypeError('password=hunter22'), { error: 'maybe: password=***' }],
  ['no connection', new EndpointError('not-sent', 'refused'), { type: 'fail' }],
  ['a closed connection', new EndpointError('closed', 'reset'), { type: 'info' }],
])('an adapter that returns %s has the same outcomes as through raw requests', async (_, result, ofRead) => {
  const settle = (): Promise<never> =>
    result instanceof Error ? Promise.reject(result) : Promise.resolve(result as never);
  const translating = endpointOf(settle);
  const raw: Endpoint = { send: (request) => translating.send(request) };
  const direct = Object.assign(endpointOf(settle), { send: unused });
  const outcomes = await outcomesOf(storeClient(direct));
  expect(outcomes).toStrictEqual(await outcomesOf(storeClient(raw)));
  expect(outcomes[0]).toMatchObject(ofRead as Record<string, unknown>);
});

test("a bigint in an adapter's result is reported as invalid, and is no error of the lab", async () => {
  const client = storeClient(
    endpointOf(() => Promise.resolve({ role: 'leader', appliedIndex: 2n } as never)),
  );
  expect(await client.status(new StatusParser(false), timeoutMs)).toMatchObject({
    body: expect.stringContaining('2n'),
  });
  expect(await client.perform({ f: 'read', key: 'a' }, timeoutMs)).toMatchObject({ type: 'info' });
  expect(await client.digest(timeoutMs)).toHaveProperty('error');
});

test('a run that has stopped leaves an open write unknown, and sends no further one', async () => {
  const requests = new OpenRequests();
  const client = storeClient(
    endpointOf(() => new Promise(() => undefined)),
    '',
    requests.track,
  );
  const write = (): Promise<unknown> => client.perform({ f: 'write', key: 'a', value: 'v' }, 1_000);
  const open = write();
  requests.abandon();
  expect([await open, await write()]).toEqual([
    { type: 'info', error: 'timeout' },
    { type: 'fail', error: 'not-sent' },
  ]);
});
