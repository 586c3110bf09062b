import { afterEach, beforeEach, describe, expect, jest, test } from '@jest/globals';
import { createServer, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { once } from 'node:events';
import { ProxyProcess } from './proxy/proxy-process.ts';
import type { LinkRule } from './links.ts';
import { Api, type ProxyBody } from './testdata/api.ts';
import { connectToxiproxy, type ToxiproxyClient } from './toxiproxy-client.ts';
import { ToxiproxyLinks } from './toxiproxy-links.ts';
import type { DirectedProxy } from './toxics-of.ts';

const directed: DirectedProxy[] = [
  ['clients', 'n1'],
  ['clients', 'n2'],
  ['observer', 'n1'],
  ['n1', 'n2'],
  ['n2', 'n1'],
].map(([from = '', to = '']) => ({
  from,
  to,
  listen: '127.0.0.1:0',
  upstream: '127.0.0.1:9',
}));
const cut: LinkRule[] = [{ flow: { from: 'n1', to: 'n2' }, effect: { kind: 'black-hole' } }];

describe('links', () => {
  let proxy: ProxyProcess;
  let toxiproxy: ToxiproxyClient;
  let links: ToxiproxyLinks;
  let api: Api;
  beforeEach(async () => {
    proxy = await ProxyProcess.start();
    api = new Api(proxy);
    toxiproxy = connectToxiproxy(proxy);
    links = await ToxiproxyLinks.create({ toxiproxy, proxies: directed });
  });
  afterEach(async () => {
    await proxy[Symbol.asyncDispose]();
  });

  const proxies = async (): Promise<Record<string, ProxyBody>> =>
    (await api.expect(200, 'GET', '/proxies')).body as Record<string, ProxyBody>;
  const enabled = async (): Promise<string[]> =>
    Object.values(await proxies())
      .filter((one) => one.enabled)
      .map(({ name }) => name)
      .sort();
  const toxics = async (): Promise<string[]> =>
    Object.values(await proxies()).flatMap(({ name, toxics: of }) => of.map(() => name));

  test('to a node are enabled only while the node is up', async () => {
    expect(await enabled()).toEqual([]);
    await links.resume('n1');
    expect(await enabled()).toEqual(['clients~n1', 'n2~n1', 'observer~n1']);
    await links.resume('n2');
    await links.suspend('n1');
    expect(await enabled()).toEqual(['clients~n2', 'n1~n2']);
  });

  test('to a suspended node stay disabled when faults are lifted', async () => {
    await links.resume('n2');
    await links.impose('cut', cut);
    await links.suspend('n2');
    await links.reset();
    expect(await toxics()).toEqual([]);
    expect(await enabled()).toEqual([]);
  });

  test('keep their faults while a node is down', async () => {
    await links.impose('cut', cut);
    await links.suspend('n2');
    await links.resume('n2');
    expect(await toxics()).toEqual(['n1~n2', 'n2~n1']);
    await links.lift('cut');
    expect(await toxics()).toEqual([]);
  });

  test('add separate toxics when the same fault is injected twice', async () => {
    await links.impose('one', [...cut, ...cut]);
    await links.impose('two', cut);
    expect(await toxics()).toHaveLength(6);
    await links.lift('one');
    expect(await toxics()).toHaveLength(2);
  });

  test('move a fault to other flows without touching the flows that stay cut', async () => {
    const back: LinkRule = { flow: { from: 'n2', to: 'n1' }, effect: { kind: 'black-hole' } };
    const streams = async (): Promise<string[]> =>
      Object.values(await proxies())
        .flatMap(({ name, toxics: of }) =>
          (of as { stream: string; name: string }[]).map((toxic) => `${name} ${toxic.stream} ${toxic.name}`),
        )
        .sort();
    await links.impose('cut', [...cut, back]);
    const both = await streams();
    expect(both).toHaveLength(4);
    await links.move('cut', cut);
    const one = await streams();
    expect(one).toEqual(['n1~n2 upstream fault-1-0-0', 'n2~n1 downstream fault-1-1-0']);
    expect(both).toEqual(expect.arrayContaining(one));
    await links.move('cut', [back]);
    expect((await streams()).map((line) => line.replace(/ fault.*/, ''))).toEqual([
      'n1~n2 downstream',
      'n2~n1 upstream',
    ]);
    await links.lift('cut');
    expect(await streams()).toEqual([]);
    await expect(links.move('cut', cut)).rejects.toMatchObject({
      code: 'links',
      message: expect.stringMatching(/\bcut\b/),
    });
  });

  // Toxiproxy's API blocks on a change to a toxic that comes before a `reset_peer` toxic. So the lab must
  // recreate the whole proxy instead of changing individual toxics.
  test('are recreated if a reset comes after another toxic', async () => {
    const changed = jest.spyOn(toxiproxy.api, 'post');
    const removed = jest.spyOn(toxiproxy.api, 'delete');
    const slow: LinkRule[] = [
      { flow: { from: 'n1', to: 'n2' }, effect: { kind: 'latency', latencyMs: 5, jitterMs: 0 } },
    ];
    const resets: LinkRule[] = [{ flow: { from: 'n1', to: 'n2' }, effect: { kind: 'reset', afterMs: 20 } }];
    await links.impose('slow', slow);
    await links.impose('resets', resets);
    await links.lift('slow');
    expect(await toxics()).toHaveLength(4);
    await links.lift('resets');
    expect(await toxics()).toEqual([]);
    const paths = [...changed.mock.calls, ...removed.mock.calls].map(([url]) => new URL(url).pathname);
    expect(paths.filter((path) => /toxics\/./.test(path))).toEqual([]);
  });

  test('reject a fault on an unknown link, and inject none of its rules', async () => {
    const rules: LinkRule[] = [...cut, { flow: { from: 'n1', to: 'n9' }, effect: { kind: 'close' } }];
    await expect(links.impose('cut', rules)).rejects.toMatchObject({
      code: 'links',
      message: expect.stringMatching(/n1.*n9/),
    });
    expect(await toxics()).toEqual([]);
    // The rejected fault left its name free, so the name can be used again.
    await links.impose('cut', cut);
  });

  test('can be healed after a cut that failed halfway', async () => {
    await api.expect(204, 'DELETE', '/proxies/n2~n1');
    await expect(links.impose('cut', cut)).rejects.toMatchObject({
      name: 'LabError',
      code: 'links',
      status: 404,
      message: expect.stringContaining('proxy not found'),
    });
    await links.lift('cut');
    expect(await toxics()).toEqual([]);
  });

  test('report a links error if the proxy is gone', async () => {
    await proxy[Symbol.asyncDispose]();
    await expect(links.impose('cut', cut)).rejects.toMatchObject({
      code: 'links',
      message: expect.stringContaining('ECONNREFUSED') as unknown,
    });
  });
});

test('an API call times out if the proxy does not respond', async () => {
  const silent: Server = createServer(() => undefined).listen(0, '127.0.0.1');
  await once(silent, 'listening');
  const url = `http://127.0.0.1:${(silent.address() as AddressInfo).port}`;
  await expect(connectToxiproxy({ url, token: '' }, 200).getVersion()).rejects.toMatchObject({
    code: 'links',
    timedOut: true,
    message: expect.stringMatching(`GET ${url}/version .* 200 ms`),
  });
  silent.closeAllConnections();
  silent.close();
});

test('the proxy announces no keep-alive timeout', async () => {
  await using proxy = await ProxyProcess.start();
  const { headers } = await fetch(`${proxy.url}/version`);
  expect(headers.get('connection')).toBe('keep-alive');
  expect(headers.get('keep-alive')).toBeNull();
});
