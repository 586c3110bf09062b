import { expect, test } from '@jest/globals';
import { once } from 'node:events';
import { connect, createServer, type AddressInfo } from 'node:net';
import { eventually } from '../../support/testing/eventually.ts';
import { ProxyCollection } from './collection.ts';

test('traffic counters survive removing and recreating a proxy', async () => {
  const upstream = createServer((socket) => socket.resume()).listen(0, '127.0.0.1');
  await once(upstream, 'listening');
  const { port } = upstream.address() as AddressInfo;
  const proxies = new ProxyCollection();
  const received = () => proxies.traffic.get('p')?.upstream;
  const carry = async (text: string): Promise<void> => {
    const settings = { name: 'p', listen: '127.0.0.1:0', upstream: `127.0.0.1:${port}`, enabled: true };
    const { listen } = (await proxies.add(settings)).toJSON();
    const before = received() ?? 0;
    const client = connect(Number(listen.split(':')[1]), '127.0.0.1');
    client.on('error', () => undefined).write(text);
    await eventually(() => {
      expect(received()).toBe(before + text.length);
    });
    await proxies.remove('p');
  };
  try {
    await carry('one');
    expect(received()).toBe(3);
    await carry('more');
    expect(received()).toBe(7);
  } finally {
    upstream.close();
  }
});
