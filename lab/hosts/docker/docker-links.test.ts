import { once } from 'node:events';
import { createServer, type AddressInfo } from 'node:net';
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { testOnLinux } from '../../support/testing/test-with.ts';
import { ProxyProcess } from '../../network/proxy/proxy-process.ts';
import { connectToxiproxy } from '../../network/toxiproxy-client.ts';
import { reservePorts } from '../process/ports.ts';
import { optionsOf } from '../testdata/options.ts';
import { proxyServersOf } from './docker-links.ts';
import { labMachineOf, whyUnreachable, type MachineRoute } from './lab-machine.ts';
import type { LabNetwork } from './networks.ts';
import { assignedProxies, probePort } from './ports.ts';

/**
 * The first three bytes of a loopback address. Each test process gets its own address, so that concurrent
 * tests can use the same port numbers.
 */
const own = `127.${1 + (process.pid % 250)}.${Math.floor(process.pid / 250) % 250}`;
/** An address reserved for documentation. No machine has it, so listening on it fails and nothing is sent. */
const absentAddress = '192.0.2.1';
const network = (gateway: string): LabNetwork => ({
  name: 'front',
  subnet: { cidr: `${own}.0/29`, gateway, proxy: `${own}.2`, node: `${own}.3` },
});

let proxy: ProxyProcess;
beforeAll(async () => {
  proxy = await ProxyProcess.start();
});
afterAll(() => proxy[Symbol.asyncDispose]());

function routeVia(gateway: string, probeAddress = `${own}.2:${probePort}`): MachineRoute {
  const front = network(gateway);
  return {
    networks: { nodes: ['n1', 'n2'], front, isRouted: false, ofNode: new Map([['n1', front]]) },
    machine: { host: gateway, name: gateway },
    server: {
      toxiproxy: connectToxiproxy(proxy),
      urlOf: () => `http://${probeAddress}`,
      restart: () => Promise.resolve(),
    },
  };
}

test('Docker Desktop reaches the lab by name, also on Linux', () => {
  const networks = { front: network('10.9.0.1') };
  expect(labMachineOf({ OperatingSystem: 'Docker Desktop' }, networks).name).toBe('host.docker.internal');
  const native = process.platform === 'linux' ? '10.9.0.1' : 'host.docker.internal';
  expect(labMachineOf({ OperatingSystem: 'Debian GNU/Linux 12' }, networks).name).toBe(native);
});

testOnLinux('a loopback address other than 127.0.0.1')(
  'the probe distinguishes an open route from a firewall',
  async () => {
    using ports = await reservePorts(1);
    expect(await whyUnreachable(routeVia('127.0.0.1'), ports.first)).toBeUndefined();

    await using firewall = createServer((socket) => socket.destroy()).listen(0, '127.0.0.1');
    await once(firewall, 'listening');
    const blocked = routeVia('127.0.0.1', `127.0.0.1:${(firewall.address() as AddressInfo).port}`);
    expect(await whyUnreachable(blocked, ports.first, 100)).toContain('firewall');
  },
);

describe('if the bridge is in another network namespace, as with rootless Docker', () => {
  const linksFor = async (options: { alone?: string; strikesMessages?: boolean }) => {
    await using resources = new AsyncDisposableStack();
    const source = { kind: 'image', image: 'none' } as const;
    const route = routeVia(absentAddress);
    return await proxyServersOf(
      {
        ...route,
        options: { runId: 'r', source, logDirectory: '/nowhere', ...optionsOf('n1', 'n2'), ...options },
        watchdog: { guard: () => () => undefined },
        resources,
      },
      assignedProxies(route.networks, false),
    );
  };

  test('fake peers fail with an environment error, which does not blame the node', async () => {
    await expect(linksFor({ alone: 'n1' })).rejects.toMatchObject({ name: 'LabError', code: 'environment' });
  });

  test('the cluster runs without message capture and reports the reason', async () => {
    const { captureSkipped } = await linksFor({ strikesMessages: true });
    expect(captureSkipped).toEqual({
      reason: expect.stringContaining('EADDRNOTAVAIL'),
      remedy: expect.any(String),
    });
  });
});
