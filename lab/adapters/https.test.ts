import { execFileSync } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { createServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import type { EndpointError } from './endpoint.ts';
import { HttpEndpoint } from './http-endpoint.ts';
import { adapterFor } from './load-adapter.ts';
import { folder, storeFile } from './yaml/testdata/store-files.ts';

for (const name of ['server', 'client']) {
  const form = `req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=${name}`.split(' ');
  execFileSync('openssl', [...form, '-keyout', `${name}.key`, '-out', `${name}.pem`], {
    cwd: folder,
    stdio: 'ignore',
  });
}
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
