/** What the user of a store with an adapter sees of a failure. */
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { expect, test } from '@jest/globals';
import { AdapterEndpoint } from '../../adapters/adapter-endpoint.ts';
import type { Adapter } from '../../adapters/adapter.ts';
import { HttpEndpoint } from '../../adapters/http-endpoint.ts';
import { outcomeOfProblem } from '../../run/client/outcome.ts';
import { checksOfSystems } from './catalogue.ts';
import { exchangeWithStore } from './exchange.ts';
import { failureOf } from './failure.ts';
import { wordedForStores } from './store-wording.ts';

test('no check of a store mentions the routes, statuses or variables of the contract', () => {
  const texts = checksOfSystems
    .map(wordedForStores)
    .map(({ name, says, hint }) => `${name}: ${says} ${hint}`);
  expect(texts.filter((text) => /RAFT_| \/\w|\b[245]0\d\b|\{/.test(text))).toEqual([]);
});

test('a failure and the history have the store’s own requests, responses and errors, without credentials', async () => {
  await using server = createServer((_request, response) => response.writeHead(204).end()).listen(
    0,
    '127.0.0.1',
  );
  await once(server, 'listening');
  await using client = new HttpEndpoint(`http://127.0.0.1:${(server.address() as AddressInfo).port}`);
  const adapter: Adapter = {
    launch: () => ({}),
    async write(node, key, value) {
      await node.http('POST', `/${key}?token=hunter22`, value);
    },
    read: () => Promise.reject(new Error('NOT_LEADER password=hunter22')),
  };
  const endpoint = new AdapterEndpoint(adapter, {
    id: 'n1',
    token: 't',
    client,
    peer: client,
    joins: undefined,
  });
  const read = { method: 'GET', path: '/registers/a', timeoutMs: 30_000 } as const;
  const exchanges = [
    await exchangeWithStore('n1', endpoint, { ...read, method: 'PUT', body: '{"value":"one"}' }),
    await exchangeWithStore('n1', endpoint, read),
  ];
  const texts = { name: '', says: '', link: '', expected: '', seen: '', hint: '' };
  expect(
    failureOf({
      ...texts,
      outcome: 'failed',
      concern: 'safety',
      evidence: [{ summary: '', events: [], exchanges }],
    }).calls,
  ).toEqual([
    { request: 'n1 POST /a?token=*** one', outcome: '204' },
    { request: 'n1 read a', outcome: 'NOT_LEADER password=***' },
  ]);
  expect(outcomeOfProblem(await endpoint.send(read))).toEqual({
    type: 'info',
    error: 'maybe: NOT_LEADER password=***',
  });
});
