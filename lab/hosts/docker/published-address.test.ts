import { expect, test } from '@jest/globals';
import { narrowestAddress } from './published-address.ts';

test.each([
  ['a local engine', 'localhost', '127.0.0.1', 'Debian', false, '127.0.0.1'],
  ['a development container', '172.17.0.1', '172.17.0.1', 'Debian', false, '172.17.0.1'],
  ['one in Docker Desktop', 'host.docker.internal', '192.168.65.254', 'Docker Desktop', false, '127.0.0.1'],
  ['a remote engine', 'engine.example', '192.0.2.1', 'Debian', true, '0.0.0.0'],
])('ports are published narrowly with %s', (_, host, address, operatingSystem, isRemote, bind) => {
  const runtime = { host, hostIps: [{ address, family: 4 as const }], operatingSystem };
  expect(narrowestAddress(runtime, isRemote).bind).toBe(bind);
});
