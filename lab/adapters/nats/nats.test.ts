import { once } from 'node:events';
import { createServer, type AddressInfo, type Socket } from 'node:net';
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import type { NodeHandle } from '../adapter.ts';
import { Refusal } from '../refusal.ts';
import { nats } from './nats.ts';

/** The responses that the fake JetStream server gives to the next requests, in order. */
let responses: object[] = [];
const open = new Set<Socket>();
const server = createServer((socket) => {
  open.add(socket);
  socket.write('INFO {}\r\n');
  socket.on('data', (chunk) => {
    for (const [, reply = ''] of chunk.toString().matchAll(/HPUB \S+ (\S+) /g)) {
      const response = JSON.stringify(responses.shift());
      socket.write(`MSG ${reply} 1 ${response.length}\r\n${response}\r\n`);
    }
  });
});
let node: NodeHandle;
beforeAll(async () => {
  server.listen(0, '127.0.0.1');
  await once(server, 'listening');
  const address = `127.0.0.1:${(server.address() as AddressInfo).port}`;
  const refuse: NodeHandle['refuse'] = (type, why) => {
    throw new Refusal(type, why);
  };
  node = { id: 'n1', token: 'x', address, leftMs: 1_000, refuse } as NodeHandle;
});
afterAll(() => {
  for (const socket of open) socket.destroy();
  server.close();
});

const message = (value: string | null, seq: number) => ({
  message: { seq, data: Buffer.from(JSON.stringify(value)).toString('base64') },
});
const error = (err_code: number, code = 400) => ({ error: { code, err_code, description: 'no' } });
const stored = { seq: 9 };

test('a read writes the value back, so that a partitioned leader cannot serve a stale value', async () => {
  responses = [message('old', 1), error(10_071), message('new', 2), stored];
  expect(await nats.read(node, 'x')).toBe('new');
});

test('a failed compare-and-set also writes back the value that it found', async () => {
  responses = [message('old', 1), error(10_071), message('new', 2), stored];
  expect(await nats.compareAndSet(node, 'x', 'one', 'two')).toEqual({ found: 'new' });
});

test('retries after a concurrent write, also with the newer error code 10164', async () => {
  responses = [message('one', 1), error(10_164), message('two', 2), stored];
  expect(await nats.compareAndSet(node, 'x', 'one', 'three')).toEqual({ found: 'two' });
});

test('returns null only for "no message", not for "no stream", which a new leader may report', async () => {
  responses = [error(10_037, 404), stored];
  expect(await nats.read(node, 'x')).toBeNull();
  responses = [error(10_059, 404), stored];
  await expect(nats.read(node, 'x')).rejects.toThrow('no');
});

test('a transfer asks again without the successor if an older server rejects the request', async () => {
  responses = [error(10_003), { success: true }];
  await nats.transfer?.(node, 'n2');
  expect(responses).toEqual([]);
  responses = [error(10_008, 503), { success: true }];
  await expect(nats.transfer?.(node, 'n2')).rejects.toThrow('no');
});
