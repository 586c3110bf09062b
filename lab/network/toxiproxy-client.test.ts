import { execFile } from 'node:child_process';
import { once } from 'node:events';
import { readFile } from 'node:fs/promises';
import { createServer, type AddressInfo } from 'node:net';
import { promisify } from 'node:util';
import { expect, test } from '@jest/globals';
import { testOnLinux } from '../support/testing/test-with.ts';
import { ProxyProcess } from './proxy/proxy-process.ts';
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
    const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
    streamJson({ url, token: '' }, '/', (value) => {
      received.push(value);
      if (value === 'last') resolve(value);
    }).catch(reject);
  });
  expect(received).toEqual(sent);
});

testOnLinux('Reading the environment of a process')(
  "the built-in proxy's token is in neither its environment nor its command line",
  async () => {
    await using proxy = await ProxyProcess.start();
    expect(proxy.token).toMatch(/^[\da-f]{64}$/);
    for (const file of ['environ', 'cmdline'])
      expect(await readFile(`/proc/${proxy.pid}/${file}`, 'utf8')).not.toContain(proxy.token);
  },
);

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
