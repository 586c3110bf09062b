import { execFileSync } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:https';
import { connect, type AddressInfo, type Socket } from 'node:net';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import type { EndpointError } from './endpoint.ts';
import { HttpEndpoint } from './http-endpoint.ts';
import { adapterFor } from './load-adapter.ts';
import { folder, storeFile } from './yaml/testdata/store-files.ts';

/** Uses only options that LibreSSL, the `openssl` of macOS, has too. Every certificate can sign others. */
function certify(name: string, issuer?: string): void {
  const signer =
    issuer === undefined ? `-signkey ${name}.key` : `-CA ${issuer}.pem -CAkey ${issuer}.key -set_serial 1`;
  writeFileSync(join(folder, 'extensions'), 'basicConstraints = critical, CA:true\n');
  for (const line of [
    `ecparam -name prime256v1 -genkey -noout -out ${name}.key`,
    `req -new -key ${name}.key -subj /CN=${name} -out ${name}.csr`,
    `x509 -req -in ${name}.csr -sha256 -extfile extensions ${signer} -out ${name}.pem`,
  ])
    execFileSync('openssl', line.split(' '), { cwd: folder, stdio: 'pipe' });
}

for (const name of ['server', 'client']) certify(name);
const [key, cert, ca] = ['server.key', 'server.pem', 'client.pem'].map((name) =>
  readFileSync(join(folder, name)),
);

test.each([
  ['true', false, /200/],
  ['{ ca: server.pem }', false, /200/],
  ['{ ca: client.pem }', false, /not-sent/],
  ['{ cert: client.pem, key: client.key }', true, /200/],
  ['true', true, /closed|not-sent/],
])('https: %s, where a client certificate is required: %s', async (https, requestCert, expected) => {
  await using server = createServer({ key, cert, ca, requestCert }, (_, response) => response.end());
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const { tls } = await adapterFor(storeFile(`https: ${https}`));
  await using endpoint = new HttpEndpoint(`http://127.0.0.1:${(server.address() as AddressInfo).port}`, tls);
  const outcome = await endpoint.send({ method: 'GET', path: '/', timeoutMs: 30_000 }).then(
    ({ status }) => String(status),
    (error: unknown) => (error as EndpointError).code,
  );
  expect(outcome).toMatch(expected);
});

test('starts TLS on a socket that was dialled by another route', async () => {
  await using server = createServer({ key, cert }, (_, response) => response.end('hello'));
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const dialled: Socket[] = [];
  const dial = async (): Promise<Socket> => {
    const socket = connect((server.address() as AddressInfo).port, '127.0.0.1');
    await once(socket, 'connect');
    dialled.push(socket);
    return socket;
  };
  await using endpoint = new HttpEndpoint(
    `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
    {},
    dial,
  );
  expect((await endpoint.send({ method: 'GET', path: '/', timeoutMs: 30_000 })).body).toBe('hello');
  expect(dialled.map(({ bytesRead }) => bytesRead > 0)).toEqual([true]);
});

test('accepts an intermediate authority, and sends the server name as Host', async () => {
  certify('middle', 'server');
  certify('leaf', 'middle');
  const own = { key: readFileSync(join(folder, 'leaf.key')), cert: readFileSync(join(folder, 'leaf.pem')) };
  await using server = createServer(own, ({ headers }, response) => response.end(headers.host));
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const hostSeen = async (authority: string, headers = {}): Promise<string> => {
    const { tls } = await adapterFor(storeFile(`https: { ca: ${authority}.pem, servername: leaf }`));
    await using endpoint = new HttpEndpoint(
      `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
      tls,
    );
    return (await endpoint.send({ method: 'GET', path: '/', headers, timeoutMs: 30_000 })).body;
  };
  expect(await hostSeen('middle')).toBe('leaf');
  expect(await hostSeen('middle', { Host: 'own' })).toBe('own');
  await expect(hostSeen('client')).rejects.toThrow('"ca"');
});
