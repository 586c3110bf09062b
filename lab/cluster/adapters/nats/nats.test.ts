import { once } from 'node:events';
import { createServer, type AddressInfo, type Socket } from 'node:net';
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import type { NodeHandle } from '../adapter.ts';
import { Refusal } from '../refusal.ts';
import { nats } from './nats.ts';

/** The answers of a JetStream to the next requests, in turn. */
let answers: object[] = [];
const open = new Set<Socket>();
const server = createServer((socket) => {
  open.add(socket);
  socket.write('INFO {}\r\n');
  socket.on('data', (chunk) => {
    for (const [, reply = ''] of chunk.toString().matchAll(/HPUB \S+ (\S+) /g)) {
      const answer = JSON.stringify(answers.shift());
      socket.write(`MSG ${reply} 1 ${answer.length}\r\n${answer}\r\n`);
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

test('a read counts once the same value could be written again, so a leader that was cut off cannot answer it', async () => {
  answers = [message('old', 1), error(10_071), message('new', 2), stored];
  expect(await nats.read(node, 'x')).toBe('new');
});

test('so does the value for which a swap is refused', async () => {
  answers = [message('old', 1), error(10_071), message('new', 2), stored];
  expect(await nats.compareAndSet(node, 'x', 'one', 'two')).toEqual({ found: 'new' });
});

test('a lost race is a lost race under both of its numbers', async () => {
  answers = [message('one', 1), error(10_164), message('two', 2), stored];
  expect(await nats.compareAndSet(node, 'x', 'one', 'three')).toEqual({ found: 'two' });
});

test('only a subject without a message was never written: a new leader may not know the stream yet', async () => {
  answers = [error(10_037, 404), stored];
  expect(await nats.read(node, 'x')).toBeNull();
  answers = [error(10_059, 404), stored];
  await expect(nats.read(node, 'x')).rejects.toThrow('no');
});
