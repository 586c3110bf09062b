import { afterEach, beforeEach, describe, expect, test } from '@jest/globals';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { connect, createServer, type AddressInfo, type Server, type Socket } from 'node:net';
import { EndpointError, type EndpointRequest } from './endpoint.ts';
import { HttpEndpoint } from './http-endpoint.ts';
import { eventually } from '../support/testing/eventually.ts';

/** The requests as the raw TCP server received them. */
let requests: string[];
let connections: Socket[];
let server: Server;
let endpoint: HttpEndpoint;
/** Called by the server for each request that it receives. `number` counts the requests from 1. */
let respond: (socket: Socket, number: number) => void;

const ok = (body: string, headers = '') =>
  `HTTP/1.1 200 OK\r\ncontent-length: ${Buffer.byteLength(body)}\r\n${headers}\r\n${body}`;
const get = (changes: Partial<EndpointRequest> = {}): EndpointRequest => ({
  method: 'GET',
  path: '/status',
  timeoutMs: 5000,
  ...changes,
});

beforeEach(async () => {
  requests = [];
  connections = [];
  respond = (socket) => socket.write(ok('{}'));
  server = createServer((socket) => {
    connections.push(socket);
    socket.on('error', () => undefined);
    socket.on('data', (bytes: Buffer) => {
      requests.push(bytes.toString('utf8'));
      respond(socket, requests.length);
    });
  });
  server.listen(0, '127.0.0.1');
  await once(server, 'listening');
  endpoint = new HttpEndpoint(`http://127.0.0.1:${(server.address() as AddressInfo).port}`);
});

afterEach(async () => {
  await endpoint[Symbol.asyncDispose]();
  for (const socket of connections) socket.destroy();
  server.close();
});

const failure = (request: EndpointRequest): Promise<unknown> =>
  endpoint.send(request).then(
    () => undefined,
    (error: unknown) => error,
  );

describe('a response', () => {
  test('is complete, has lower-case header names, and leaves the connection open for reuse', async () => {
    respond = (socket) =>
      socket.write(ok('{"value":"ä"}', 'ETag: "12"\r\nSet-Cookie: a\r\nSet-Cookie: b\r\n'));
    const first = await endpoint.send(get());
    expect(first).toMatchObject({ status: 200, body: '{"value":"ä"}', headers: { etag: '"12"' } });
    expect(first.headers['set-cookie']).toBe('a, b');
    // The pool releases the connection in a later turn of the event loop.
    await new Promise((resolve) => setImmediate(resolve));
    await endpoint.send(get());
    expect(connections.length).toBe(1);
  });

  test('is returned for any status code', async () => {
    respond = (socket) => socket.write('HTTP/1.1 503 No\r\ncontent-length: 2\r\n\r\n{}');
    expect((await endpoint.send(get())).status).toBe(503);
  });

  test('follows a request whose method, path, headers and body were sent unchanged', async () => {
    await endpoint.send({
      method: 'PUT',
      path: '/registers/a%2Fb',
      headers: { 'Idempotency-Key': 'c1/7', 'content-type': 'application/json' },
      body: '{"value":"ü"}',
      timeoutMs: 5000,
    });
    expect(requests[0]).toMatch(/^PUT \/registers\/a%2Fb HTTP\/1\.1\r\n/);
    expect(requests[0]).toMatch(/\r\nidempotency-key: c1\/7\r\n/i);
    expect(requests[0]).toMatch(/\r\ncontent-length: 14\r\n/i);
    expect(requests[0]?.endsWith('{"value":"ü"}')).toBe(true);
  });
});

describe('a request is sent once', () => {
  // HTTP clients often retry these requests automatically, because their method or a header marks them as
  // idempotent.
  test.each([
    get(),
    get({ method: 'PUT', body: '{}' }),
    get({ method: 'POST', headers: { 'idempotency-key': 'c1/1' }, body: '{}' }),
  ])('$method, even if the connection closes without a response', async (request) => {
    // Respond to the first request, so that the second reuses a keep-alive connection. That is the case in
    // which HTTP clients most often retry.
    respond = (socket, number) => (number === 1 ? socket.write(ok('{}')) : socket.destroy());
    await endpoint.send(request);
    expect(await failure(request)).toMatchObject({ name: 'EndpointError', code: 'closed' });
    expect(requests).toHaveLength(2);
    respond = (socket, number) => (number === 3 ? socket.resetAndDestroy() : socket.write(ok('{}')));
    expect(await failure(request)).toMatchObject({ code: 'closed' });
    expect(requests).toHaveLength(3);
    // The endpoint still works.
    await endpoint.send(request);
    expect(requests).toHaveLength(4);
  });

  test('even if the response is truncated or is not HTTP', async () => {
    respond = (socket) => socket.end('HTTP/1.1 200 OK\r\ncontent-length: 10\r\n\r\n{"val');
    expect(await failure(get())).toMatchObject({ code: 'closed' });
    respond = (socket) => socket.end('what?');
    expect(await failure(get())).toMatchObject({ code: 'closed' });
    expect(requests).toHaveLength(2);
  });
});

describe('a request fails', () => {
  // Each timeout test first sends a request to open the connection. On a busy machine, connecting could
  // otherwise take longer than the timeout.
  test('with `timeout` if no response arrives', async () => {
    await endpoint.send(get());
    respond = () => undefined;
    const error = await failure(get({ timeoutMs: 50 }));
    expect(error).toBeInstanceOf(EndpointError);
    expect(error).toMatchObject({ code: 'timeout' });
    expect((error as Error).message).toMatch(/GET http:.*\/status: .*\b50 ms/);
    // The connection is not reused, because the late response may still arrive on it.
    respond = (socket) => socket.write(ok('{}'));
    await endpoint.send(get());
    expect(connections.length).toBe(2);
  });

  test('with `timeout` if the response is incomplete', async () => {
    await endpoint.send(get());
    respond = (socket) => socket.write('HTTP/1.1 200 OK\r\ncontent-length: 10\r\n\r\n{"val');
    expect(await failure(get({ timeoutMs: 50 }))).toMatchObject({ code: 'timeout' });
  });

  test('with `closed` if the response exceeds the size limit', async () => {
    respond = (socket) => socket.write(ok('x'.repeat(2_000_000)));
    const error = await failure(get());
    expect(error).toMatchObject({ code: 'closed' });
    expect((error as Error).message).toContain(`${2 ** 20} bytes`);
  });

  test('with `not-sent` if the connection is refused', async () => {
    const { port } = server.address() as AddressInfo;
    await new Promise((resolve) => server.close(resolve));
    await using closed = new HttpEndpoint(`http://127.0.0.1:${port}`);
    await expect(closed.send(get())).rejects.toMatchObject({ name: 'EndpointError', code: 'not-sent' });
  });

  test('with `not-sent` if connecting times out, and is not sent later', async () => {
    // A listener that accepts nothing: the backlog of 1 fills, and further connections hang.
    await using full = await fullListener();
    await using waiting = new HttpEndpoint(`http://127.0.0.1:${full.port}`);
    await expect(waiting.send(get({ timeoutMs: 100 }))).rejects.toMatchObject({ code: 'not-sent' });
    expect(await full.bytesSeen()).toBe(0);
  });

  test('with `not-sent` if it cannot be serialized', async () => {
    expect(await failure(get({ path: '/a\r\nb' }))).toMatchObject({ code: 'not-sent' });
    expect(requests).toEqual([]);
  });
});

test('disposing ends a connection attempt that hangs, so that the process can exit', async () => {
  await using listener = await fullListener();
  const attempts = () => process.getActiveResourcesInfo().filter((kind) => kind === 'ConnectWrap').length;
  const before = attempts();
  const hanging = new HttpEndpoint(`http://127.0.0.1:${listener.port}`);
  await expect(hanging.send(get({ timeoutMs: 50 }))).rejects.toMatchObject({ code: 'not-sent' });
  await eventually(() => expect(attempts()).toBe(before + 1));
  await hanging[Symbol.asyncDispose]();
  await eventually(() => expect(attempts()).toBe(before));
});

/**
 * Returns a listener on which connection attempts hang: its process is paused with SIGSTOP, and its backlog
 * is full.
 */
async function fullListener(): Promise<AsyncDisposable & { port: number; bytesSeen: () => Promise<number> }> {
  const child = spawn(process.execPath, [
    '-e',
    `let bytes = 0;
     const server = require('node:net').createServer((socket) => {
       socket.on('error', () => {}).on('data', (chunk) => { bytes += chunk.length; });
     });
     server.listen({ port: 0, host: '127.0.0.1', backlog: 1 }, () => console.log(server.address().port));
     process.stdin.once('data', () => setTimeout(() => console.log(bytes), 1500));`,
  ]);
  const line = async () => String((await once(child.stdout, 'data'))[0]).trim();
  const port = Number(await line());
  child.kill('SIGSTOP');
  let queued = 0;
  const fillers = Array.from({ length: 4 }, () =>
    connect({ port, host: '127.0.0.1' }, () => (queued += 1)).on('error', () => undefined),
  );
  // Linux queues one connection more than the backlog.
  await eventually(() => expect(queued).toBe(2));
  return {
    port,
    bytesSeen: async () => {
      child.kill('SIGCONT');
      child.stdin.write('\n');
      return Number(await line());
    },
    [Symbol.asyncDispose]: async () => {
      for (const filler of fillers) filler.destroy();
      child.kill('SIGKILL');
      await once(child, 'close');
    },
  };
}
