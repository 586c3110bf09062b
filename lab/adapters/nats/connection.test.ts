import { once } from 'node:events';
import { createServer, type AddressInfo, type Socket } from 'node:net';
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { NatsConnection } from './connection.ts';

/**
 * The subject prefix that each connection has subscribed to. The fake server below replies to a request with
 * the request's own payload. Like NATS, it sends the reply to every subscriber of the reply subject.
 */
const listeners = new Map<Socket, string>();
const server = createServer((socket) => {
  socket.write('INFO {}\r\n');
  socket.on('close', () => listeners.delete(socket));
  socket.on('data', (chunk) => {
    const text = chunk.toString();
    const [, inbox] = /SUB (\S+)\.\*/.exec(text) ?? [];
    if (inbox !== undefined) listeners.set(socket, inbox);
    for (const [, reply = '', payload = ''] of text.matchAll(
      /HPUB \S+ (\S+) .*\r\nNATS\/1\.0\r\n\r\n(.*)\r\n/g,
    ))
      for (const [other, at] of listeners)
        if (reply.startsWith(`${at}.`)) other.write(`MSG ${reply} 1 ${payload.length}\r\n${payload}\r\n`);
  });
});
beforeAll(async () => {
  server.listen(0, '127.0.0.1');
  await once(server, 'listening');
});
afterAll(() => {
  for (const socket of listeners.keys()) socket.destroy();
  server.close();
});

test('two connections each receive only their own responses', async () => {
  const address = `127.0.0.1:${(server.address() as AddressInfo).port}`;
  const connections = await Promise.all([1, 2].map(() => NatsConnection.open(address, 1_000)));
  const sendAll = () =>
    Promise.all(connections.map((connection, at) => connection.request('x', String(at), 1_000)));
  // The first round of requests only ensures that the server has seen both subscriptions.
  await sendAll();
  expect((await sendAll()).map(({ json }) => json)).toEqual([0, 1]);
});
