/** Tests how a server with Toxiproxy's API forwards, delays and drops bytes. */
import { afterEach, beforeEach, describe, expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { createHash, randomBytes } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import { eventually } from '../../support/testing/eventually.ts';
import type { Api, ProxyBody } from '../testdata/api.ts';
import { Upstream, TestSocket } from '../testdata/test-socket.ts';

/**
 * How long to wait before asserting that nothing has arrived. To rule out a broken setup, the tests also
 * check that bytes do arrive without the toxic.
 */
const quietMs = 150;
const latencyMs = 120;
/** The tolerance for measured delays. Toxiproxy and Node.js use separate clocks, rounded to milliseconds. */
const clockErrorMs = 3;
const hourMs = 3_600_000;

/** Known quirks of the real Toxiproxy. */
export interface Quirks {
  /** A latency toxic releases its first chunk early when an adjacent toxic is added or removed. */
  readonly releasesFirstChunkEarly: boolean;
}

export function describeStreams(api: () => Api, quirks: Quirks): void {
  let upstream: Upstream;
  let proxy: ProxyBody;
  const connections: TestSocket[] = [];

  beforeEach(async () => {
    upstream = await Upstream.listen();
    proxy = await api().proxyTo(upstream.address, 'p');
  });
  afterEach(async () => {
    for (const { socket } of connections.splice(0)) socket.destroy();
    await api().call('DELETE', '/proxies/p');
    await upstream[Symbol.asyncDispose]();
  });

  /** Opens a connection through the proxy and returns both ends. */
  const join = async (): Promise<{ client: TestSocket; server: TestSocket }> => {
    const before = upstream.connections.length;
    const client = await TestSocket.dial(proxy.listen);
    connections.push(client);
    const server = await eventually(() => {
      const accepted = upstream.connections[before];
      if (accepted === undefined) throw new Error('the proxy did not dial');
      return accepted;
    });
    return { client, server };
  };
  const add = (name: string, type: string, attributes: object, more: object = {}): Promise<void> =>
    api().addToxic('p', { name, type, stream: 'upstream', attributes, ...more });
  const remove = (name: string): Promise<void> => api().removeToxic('p', name);
  const receives = (connection: TestSocket, text: string): Promise<void> =>
    eventually(() => expect(connection.text).toBe(text));

  describe('a connection', () => {
    test('carries bytes both ways', async () => {
      const { client, server } = await join();
      client.send('to the server');
      await receives(server, 'to the server');
      server.send('to the client');
      await receives(client, 'to the client');
    });

    test('delivers the remaining bytes and then closes when one side closes', async () => {
      const { client, server } = await join();
      client.socket.end('last words');
      await server.peerFinished;
      expect(server.text).toBe('last words');
      // Toxiproxy does not support half-open connections, so the other direction closes too.
      await client.ended;
    });

    test('is closed if the upstream refuses it', async () => {
      const closed = await Upstream.listen();
      const { listen } = await api().proxyTo(closed.address, 'to-closed');
      await closed[Symbol.asyncDispose]();
      const client = await TestSocket.dial(listen);
      connections.push(client);
      await client.ended;
      await api().expect(204, 'DELETE', '/proxies/to-closed');
    });

    test('is closed when the proxy is disabled, and new ones are refused until it is enabled', async () => {
      const { client, server } = await join();
      await api().expect(200, 'POST', '/proxies/p', { enabled: false });
      await Promise.all([client.ended, server.peerFinished]);
      await expect(TestSocket.dial(proxy.listen)).rejects.toMatchObject({ code: 'ECONNREFUSED' });
      await api().expect(200, 'POST', '/proxies/p', { enabled: true });
      const again = await join();
      again.client.send('again');
      await receives(again.server, 'again');
    });

    test.each(['a slow reader', 'a buffering toxic'])(
      'applies backpressure for %s, and loses nothing',
      async (what) => {
        const isToxic = what.includes('toxic');
        const { client, server } = await join();
        if (isToxic) await add('t', 'latency', { latency: hourMs });
        else server.socket.pause();
        const bytes = randomBytes(1024 * 1024);
        const megabytes = 64;
        for (let sent = 0; sent < megabytes; sent++) client.send(bytes);
        // The kernel and the proxy buffer a bounded number of bytes. The rest stays in the sender's buffer.
        let left = client.socket.writableLength;
        await eventually(async () => {
          await sleep(quietMs);
          const before = left;
          left = client.socket.writableLength;
          expect(left).toBe(before);
        });
        expect(left).toBeGreaterThan(bytes.length);
        if (isToxic) await remove('t');
        else server.socket.resume();
        await eventually(() => expect(server.receivedBytes).toBe(megabytes * bytes.length));
        const expected = createHash('sha256');
        for (let sent = 0; sent < megabytes; sent++) expected.update(bytes);
        expect(createHash('sha256').update(server.received()).digest('hex')).toBe(expected.digest('hex'));
      },
    );
  });

  describe('latency', () => {
    test('delays its own stream and no other', async () => {
      await add('t', 'latency', { latency: hourMs });
      const { client, server } = await join();
      client.send('late');
      server.send('at once');
      await receives(client, 'at once');
      await sleep(quietMs);
      expect(server.receivedBytes).toBe(0);
      await remove('t');
      await receives(server, 'late');
    });

    test('delays by at least the configured time, and adds up over several toxics', async () => {
      await add('one', 'latency', { latency: latencyMs });
      await add('two', 'latency', { latency: latencyMs });
      const { client, server } = await join();
      const sentMs = performance.now();
      client.send('late');
      await receives(server, 'late');
      expect(performance.now() - sentMs).toBeGreaterThan(2 * latencyMs - clockErrorMs);
    });

    test('applies to existing connections, and releases buffered bytes in order when removed', async () => {
      const { client, server } = await join();
      client.send('before;');
      await receives(server, 'before;');
      await add('t', 'latency', { latency: hourMs });
      let sent = 'before;';
      for (let number = 0; number < 100; number++) {
        client.send(`${number};`);
        sent += `${number};`;
        if (number % 10 === 0) await sleep(1);
      }
      await sleep(quietMs);
      expect(server.text).toBe('before;');
      await remove('t');
      client.send('after');
      await receives(server, `${sent}after`);
    });

    test('delays the close until the buffered bytes are delivered', async () => {
      await add('t', 'latency', { latency: hourMs });
      const { client, server } = await join();
      client.socket.end('held');
      await sleep(quietMs);
      expect(server.receivedBytes).toBe(0);
      await remove('t');
      await server.peerFinished;
      expect(server.text).toBe('held');
    });

    test('can be shortened while it is active', async () => {
      await add('t', 'latency', { latency: hourMs });
      const { client, server } = await join();
      client.send('first;');
      await sleep(quietMs);
      await api().expect(200, 'POST', '/proxies/p/toxics/t', { attributes: { latency: 1 } });
      client.send('second');
      await receives(server, 'first;second');
    });

    test('varies by the jitter, and never reorders', async () => {
      await add('t', 'latency', { latency: 5, jitter: 5 });
      const { client, server } = await join();
      let sent = '';
      for (let number = 0; number < 50; number++) {
        client.send(`${number};`);
        sent += `${number};`;
        await sleep(1);
      }
      await receives(server, sent);
    });
  });

  describe('timeout', () => {
    test('of 0 drops bytes and keeps the connection open until the toxic is removed', async () => {
      const { client, server } = await join();
      await add('t', 'timeout', { timeout: 0 });
      client.send('lost');
      server.send('kept');
      await receives(client, 'kept');
      await sleep(quietMs);
      expect(client.socket.destroyed).toBe(false);
      await remove('t');
      await Promise.all([client.ended, server.peerFinished]);
      expect(server.receivedBytes).toBe(0);
      const next = await join();
      next.client.send('delivered');
      await receives(next.server, 'delivered');
    });
  });

  describe('reset_peer', () => {
    test('resets a connection at its first byte', async () => {
      await add('t', 'reset_peer', { timeout: 0 });
      const { client, server } = await join();
      await sleep(quietMs);
      expect(client.socket.destroyed).toBe(false);
      client.send('fatal');
      expect(await client.ended).toBe('reset');
      await server.ended;
      expect(server.receivedBytes).toBe(0);
    });

    test('resets existing connections', async () => {
      const { client, server } = await join();
      await add('t', 'reset_peer', { timeout: 0 });
      client.send('fatal');
      await Promise.all([client.ended, server.ended]);
      expect(server.receivedBytes).toBe(0);
    });
  });

  describe('other toxics', () => {
    test('bandwidth limits the throughput', async () => {
      const rate = 200;
      await add('t', 'bandwidth', { rate });
      const { client, server } = await join();
      const bytes = randomBytes(40_000);
      const sentMs = performance.now();
      client.send(bytes);
      await eventually(() => expect(server.receivedBytes).toBe(bytes.length));
      // Toxiproxy may send the last chunk up to 100 ms early.
      expect(performance.now() - sentMs).toBeGreaterThan(bytes.length / rate - 100 - clockErrorMs);
      expect(server.received().equals(bytes)).toBe(true);
    });

    test('bandwidth releases buffered bytes when it is removed', async () => {
      await add('t', 'bandwidth', { rate: 1 });
      const { client, server } = await join();
      const bytes = randomBytes(100_000);
      client.send(bytes);
      await sleep(quietMs);
      expect(server.receivedBytes).toBeLessThan(10_000);
      await remove('t');
      await eventually(() => expect(server.receivedBytes).toBe(bytes.length));
      expect(server.received().equals(bytes)).toBe(true);
    });

    test('slicer splits the data into small chunks', async () => {
      await add('t', 'slicer', { average_size: 10, size_variation: 3, delay: 20_000 });
      const { client, server } = await join();
      const bytes = randomBytes(200);
      client.send(bytes);
      await eventually(() => expect(server.receivedBytes).toBe(bytes.length));
      expect(server.chunkSizes.length).toBeGreaterThan(3);
      expect(server.received().equals(bytes)).toBe(true);
    });

    test('form a chain from which any toxic can be removed', async () => {
      await add('first', 'latency', { latency: hourMs });
      await add('second', 'latency', { latency: hourMs });
      await add('third', 'latency', { latency: 0 });
      const { client, server } = await join();
      client.send('one;');
      await sleep(quietMs);
      await remove('second');
      client.send('two;');
      await sleep(quietMs);
      await receives(server, quirks.releasesFirstChunkEarly ? 'one;' : '');
      await add('fourth', 'latency', { latency: hourMs });
      await remove('first');
      client.send('three;');
      await sleep(quietMs);
      await receives(server, quirks.releasesFirstChunkEarly ? 'one;' : '');
      await remove('third');
      await remove('fourth');
      client.send('four;');
      await receives(server, 'one;two;three;four;');
    });

    test('work downstream as they do upstream', async () => {
      await add('t', 'latency', { latency: hourMs }, { stream: 'downstream' });
      const { client, server } = await join();
      client.send('request');
      await receives(server, 'request');
      server.send('response');
      await sleep(quietMs);
      expect(client.receivedBytes).toBe(0);
      await remove('t');
      await receives(client, 'response');
    });
  });

  test('every byte arrives once and in order while lossless toxics are added and removed', async () => {
    const toxic = fc.oneof(
      fc.record({
        type: fc.constant('latency'),
        attributes: fc.record({ latency: fc.nat(8), jitter: fc.nat(4) }),
      }),
      fc.record({
        type: fc.constant('bandwidth'),
        attributes: fc.record({ rate: fc.integer({ min: 200, max: 5000 }) }),
      }),
      fc.record({
        type: fc.constant('slicer'),
        attributes: fc.record({
          average_size: fc.integer({ min: 500, max: 4000 }),
          size_variation: fc.nat(400),
          delay: fc.nat(50),
        }),
      }),
    );
    const action = fc.oneof(
      { weight: 4, arbitrary: fc.record({ send: fc.integer({ min: 1, max: 30_000 }) }) },
      { weight: 2, arbitrary: fc.record({ add: toxic }) },
      { weight: 1, arbitrary: fc.record({ remove: fc.nat() }) },
      { weight: 1, arbitrary: fc.record({ pauseMs: fc.nat(10) }) },
    );
    await fc.assert(
      fc.property(fc.array(action, { minLength: 1, maxLength: 15 }), async (actions) => {
        const { client, server } = await join();
        const sent: Buffer[] = [];
        let names: string[] = [];
        let number = 0;
        for (const step of actions) {
          if ('send' in step) {
            const bytes = randomBytes(step.send);
            sent.push(bytes);
            client.send(bytes);
          } else if ('add' in step) {
            const name = `t${(number += 1)}`;
            await add(name, step.add.type, step.add.attributes);
            names.push(name);
          } else if ('remove' in step) {
            const name = names[step.remove % Math.max(names.length, 1)];
            if (name !== undefined) await remove(name);
            names = names.filter((other) => other !== name);
          } else await sleep(step.pauseMs);
        }
        const expected = Buffer.concat(sent);
        await eventually(() => expect(server.receivedBytes).toBe(expected.length));
        expect(server.received().equals(expected)).toBe(true);
        client.socket.end();
        await server.peerFinished;
        expect(server.receivedBytes).toBe(expected.length);
        for (const name of names) await remove(name);
      }),
      { numRuns: 40 },
    );
  });
}
