import { execFile } from 'node:child_process';
import { once } from 'node:events';
import { createServer, type AddressInfo } from 'node:net';
import { promisify } from 'node:util';
import { expect, test } from '@jest/globals';
import { streamJson } from './toxiproxy-client.ts';

test('a stream of JSON keeps the values that contain Unicode line separators', async () => {
  const sent = ['a\u2028b', 'a\u2029b', 'last'];
  const body = sent.map((value) => `${JSON.stringify(value)}\n`).join('');
  await using server = createServer((socket) => {
    socket.once('data', () => socket.end(`HTTP/1.1 200 OK\r\nconnection: close\r\n\r\n${body}`));
  }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const received: unknown[] = [];
  await new Promise((resolve, reject) => {
    streamJson(`http://127.0.0.1:${(server.address() as AddressInfo).port}`, (value) => {
      received.push(value);
      if (value === 'last') resolve(value);
    }).catch(reject);
  });
  expect(received).toEqual(sent);
});

test("calls to the proxy bypass the machine's HTTP proxy", async () => {
  let connections = 0;
  await using httpProxy = createServer((socket) => {
    connections += 1;
    socket.end('HTTP/1.1 502 Bad Gateway\r\ncontent-length: 0\r\n\r\n').resume();
  }).listen(0, '127.0.0.1');
  await once(httpProxy, 'listening');
  const script = `
    const { ProxyProcess } = await import(${JSON.stringify(new URL('proxy/proxy-process.ts', import.meta.url).href)});
    await using proxy = await ProxyProcess.start();
    console.log((await proxy.traffic()).size);`;
  // Use a child process, because Node.js reads these environment variables only at startup.
  const env = {
    NODE_USE_ENV_PROXY: '1',
    http_proxy: `http://127.0.0.1:${(httpProxy.address() as AddressInfo).port}`,
  };
  const node = ['--conditions=raft-lab:source', '--input-type=module', '--eval', script];
  const { stdout } = await promisify(execFile)(process.execPath, node, { env });
  expect({ stdout, connections }).toEqual({ stdout: '0\n', connections: 0 });
});
