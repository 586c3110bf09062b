import { expect, test } from '@jest/globals';
import { testOnLinux } from '../../support/testing/test-with.ts';
import { namesIn } from '../supervisor/launch.ts';
import { createTopology, peersOf, portsNeeded } from './topology.ts';

const nodes = ['n1', 'n2', 'n3'];
const topology = createTopology(nodes, { host: '127.0.0.1', first: 20_000 });
const portOf = (address: string) => Number(address.split(':')[1]);

test('all addresses are distinct, and use the reserved ports', () => {
  const { proxyAddress, peerAddresses, clientAddresses, proxies } = topology;
  const listening = proxies.map(({ listen }) => listen);
  const all = [proxyAddress, ...peerAddresses.values(), ...clientAddresses.values(), ...listening];
  expect(new Set(all).size).toBe(all.length);
  const ports = [...new Set(all.map(portOf))].toSorted((one, other) => one - other);
  expect(ports).toEqual(Array.from({ length: portsNeeded(3) }, (_, index) => 20_000 + index));
});

testOnLinux('a loopback address other than 127.0.0.1')('all links to a node share one port', () => {
  for (const [node, name] of namesIn(nodes, (id) => peersOf(id, topology)))
    for (const { to, listen } of topology.proxies) expect(portOf(listen) === portOf(name)).toBe(to === node);
});

test('each node dials each peer through a separate link, and itself directly', () => {
  expect([...peersOf('n2', topology)]).toEqual([
    ['n1', topology.proxies.find(({ from, to }) => from === 'n2' && to === 'n1')?.listen],
    ['n2', topology.peerAddresses.get('n2')],
    ['n3', topology.proxies.find(({ from, to }) => from === 'n2' && to === 'n3')?.listen],
  ]);
  for (const { from, to, upstream } of topology.proxies) {
    expect(upstream).toBe((from === 'clients' ? topology.clientAddresses : topology.peerAddresses).get(to));
  }
});
