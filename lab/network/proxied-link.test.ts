import { expect, jest, test } from '@jest/globals';
import type { Proxy } from 'toxiproxy-node-client';
import { ProxiedLink } from './proxied-link.ts';
import { ServerRecovery } from './server-recovery.ts';

test('a bandwidth toxic is removed without raising its rate, which can crash Toxiproxy', async () => {
  const api = { post: jest.fn(), delete: jest.fn() };
  const proxy = { api, addToxic: jest.fn(), getPath: () => '/p' } as unknown as Proxy;
  const link = new ProxiedLink(proxy, new ServerRecovery(undefined, () => Promise.resolve()));
  await link.add([{ name: 'slow', stream: 'upstream', type: 'bandwidth', attributes: { rate: 100 } }]);
  await link.remove(['slow']);
  expect(api.post.mock.calls).toEqual([]);
  expect(api.delete.mock.calls).toEqual([['/p/toxics/slow']]);
});
