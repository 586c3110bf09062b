/** Tests the part of Toxiproxy's API that the lab uses, on any server that implements it. */
import { afterEach, describe, expect, test } from '@jest/globals';
import { once } from 'node:events';
import { createServer, type AddressInfo } from 'node:net';
import type { Api } from '../testdata/api.ts';

const upstream = '127.0.0.1:9';
const listen = '127.0.0.1:0';
/**
 * The operating system's text for EADDRINUSE. Toxiproxy and the built-in proxy both include it in their
 * error.
 */
const addressInUse = 'address already in use';

export function describeApi(api: () => Api): void {
  const call: Api['call'] = (...request) => api().call(...request);
  const create = (name: string) => api().proxyTo(upstream, name);

  afterEach(async () => {
    const { body } = await call('GET', '/proxies');
    for (const name of Object.keys(body as object)) await call('DELETE', `/proxies/${name}`);
  });

  describe('proxies', () => {
    test('are created, listed and deleted', async () => {
      const created = await call('POST', '/proxies', { name: 'a~b', listen, upstream });
      // Match only these fields, because Toxiproxy also returns an internal one.
      expect(created).toMatchObject({
        status: 201,
        body: {
          name: 'a~b',
          listen: expect.stringMatching(/^127\.0\.0\.1:[1-9]\d*$/) as unknown,
          upstream,
          enabled: true,
          toxics: [],
        },
      });
      expect(await call('GET', '/proxies')).toEqual({ status: 200, body: { 'a~b': created.body } });
      expect(await call('DELETE', '/proxies/a~b')).toEqual({ status: 204, body: '' });
      expect(await call('GET', '/proxies')).toEqual({ status: 200, body: {} });
    });

    test('may be created disabled, and then do not listen yet', async () => {
      const { body } = await call('POST', '/proxies', { name: 'a', listen, upstream, enabled: false });
      expect(body).toMatchObject({ enabled: false, listen });
    });

    test('keep their address while they are disabled', async () => {
      const { listen: bound } = await create('a');
      for (const enabled of [false, true])
        expect(await call('POST', '/proxies/a', { enabled })).toMatchObject({
          status: 200,
          body: { enabled, listen: bound, upstream },
        });
    });

    test('are rejected if the name or upstream is missing, the name exists, or the port is in use', async () => {
      expect(await call('POST', '/proxies', { listen, upstream })).toMatchObject({ status: 400 });
      expect(await call('POST', '/proxies', { name: 'a', listen })).toMatchObject({ status: 400 });
      await create('a');
      expect(await call('POST', '/proxies', { name: 'a', listen, upstream })).toEqual(
        refusal(409, 'proxy already exists'),
      );
      const server = createServer().listen(0, '127.0.0.1');
      await once(server, 'listening');
      const taken = `127.0.0.1:${(server.address() as AddressInfo).port}`;
      expect(await call('POST', '/proxies', { name: 'b', upstream, listen: taken })).toMatchObject({
        status: 500,
        body: { error: expect.stringContaining(addressInUse) as unknown },
      });
      server.close();
      expect((await call('DELETE', '/proxies/b')).status).toBe(404);
    });

    test('return 404 if they do not exist', async () => {
      for (const [method, path] of [
        ['POST', '/proxies/none'],
        ['DELETE', '/proxies/none'],
        ['POST', '/proxies/none/toxics'],
        ['DELETE', '/proxies/none/toxics/t'],
      ] as const) {
        const body = method === 'DELETE' ? undefined : {};
        expect(await call(method, path, body)).toEqual(refusal(404, 'proxy not found'));
      }
    });

    test.each(['{', '[]', '{"name": 7}', '{"name":"a","upstream":"b:1","enabled":"yes"}'])(
      'are not created from the invalid body %s',
      async (body) => {
        expect(await call('POST', '/proxies', body)).toMatchObject({
          status: 400,
          body: { status: 400, error: expect.stringMatching(/^bad request body: /) as unknown },
        });
      },
    );
  });

  describe('toxics', () => {
    test.each([
      ['latency', { latency: 1, jitter: 2 }],
      ['bandwidth', { rate: 3 }],
      ['timeout', { timeout: 0 }],
      ['reset_peer', { timeout: 0 }],
      ['slicer', { average_size: 7, size_variation: 3, delay: 8 }],
    ])('of type %s keep their attributes', async (type, attributes) => {
      await create('a');
      const toxic = { name: 't', type, stream: 'upstream', attributes };
      expect(await call('POST', '/proxies/a/toxics', toxic)).toMatchObject({ status: 200, body: toxic });
      expect(await call('GET', '/proxies')).toMatchObject({ body: { a: { toxics: [toxic] } } });
      expect(await call('DELETE', '/proxies/a/toxics/t')).toEqual({ status: 204, body: '' });
      expect(await call('GET', '/proxies')).toMatchObject({ body: { a: { toxics: [] } } });
    });

    test('can be updated one attribute at a time', async () => {
      await create('a');
      await api().addToxic('a', {
        name: 't',
        type: 'latency',
        stream: 'upstream',
        attributes: { latency: 10, jitter: 3 },
      });
      expect(await call('POST', '/proxies/a/toxics/t', { attributes: { latency: 20 } })).toMatchObject({
        status: 200,
        body: { attributes: { latency: 20, jitter: 3 } },
      });
    });

    test('are rejected if they are invalid', async () => {
      await create('a');
      const latency = { name: 't', stream: 'upstream', type: 'latency', attributes: { latency: 1 } };
      const add = (changed: object) => call('POST', '/proxies/a/toxics', { ...latency, ...changed });
      expect(await add({ type: 'plague' })).toMatchObject({ status: 400 });
      expect(await add({ stream: 'sideways' })).toMatchObject({ status: 400 });
      await add({});
      // A toxic's name must be unique in the proxy, across both streams.
      expect(await add({ stream: 'downstream' })).toEqual(refusal(409, 'toxic already exists'));
      for (const attributes of [{ latency: 'long' }, { latency: 1.5 }, 7]) {
        expect(await add({ name: 'u', attributes })).toMatchObject({
          status: 400,
          body: { error: expect.stringMatching(/^bad request body: /) as unknown },
        });
      }
      expect(await call('POST', '/proxies/a/toxics/u', {})).toEqual(refusal(404, 'toxic not found'));
      expect(await call('DELETE', '/proxies/a/toxics/u')).toEqual(refusal(404, 'toxic not found'));
    });
  });

  test('/populate creates all proxies, or none if one is invalid', async () => {
    expect(await call('POST', '/populate', [{ name: 'a', upstream, listen }, { name: 'b' }])).toMatchObject({
      status: 400,
    });
    expect(await call('POST', '/populate', { name: 'a' })).toMatchObject({ status: 400 });
    expect(await call('GET', '/proxies')).toEqual({ status: 200, body: {} });
    const made = await call('POST', '/populate', [
      { name: 'a', listen, upstream },
      { name: 'b', listen, upstream, enabled: false },
    ]);
    expect(made).toMatchObject({
      status: 201,
      body: {
        proxies: [
          { name: 'a', enabled: true, toxics: [] },
          { name: 'b', enabled: false, toxics: [] },
        ],
      },
    });
  });

  test.each(['', 'Bearer', 'Bearer made-up'])('the authorization %p is refused', async (authorization) => {
    const refused = refusal(401, 'missing or invalid auth token');
    expect(await call('GET', '/version', undefined, { authorization })).toEqual(refused);
    expect(await call('POST', '/proxies', { name: 'a', listen, upstream }, { authorization })).toEqual(
      refused,
    );
    expect(await call('GET', '/proxies')).toEqual({ status: 200, body: {} });
  });

  test('browsers get 403, and unknown paths get 404', async () => {
    expect((await call('GET', '/proxies', undefined, { 'user-agent': 'Mozilla/5.0' })).status).toBe(403);
    expect((await call('GET', '/nowhere')).status).toBe(404);
  });
}

function refusal(status: number, error: string): { status: number; body: object } {
  return { status, body: { error, status } };
}
