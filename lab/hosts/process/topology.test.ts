import { expect, test } from '@jest/globals';
import { namesIn } from '../supervisor/launch.ts';
import { createTopology, peersOf, portsNeeded } from './topology.ts';

const nodes = ['n1', 'n2', 'n3'];
const topology = createTopology(nodes, { host: '127.0.0.1', first: 20_000 });

test('all addresses are distinct, and all links to a node share one port', () => {
  const { proxyAddress, peerAddresses, clientAddresses, proxies } = topology;
  const listening = proxies.map(({ listen }) => listen);
  const all = [proxyAddress, ...peerAddresses.values(), ...clientAddresses.values(), ...listening];
  expect(new Set(all).size).toBe(all.length);
  const portOf = (address: string) => Number(address.split(':')[1]);
  const ports = [...new Set(all.map(portOf))].toSorted((one, other) => one - other);
  expect(ports).toEqual(Array.from({ length: portsNeeded(3) }, (_, index) => 20_000 + index));
  for (const [node, name] of namesIn(nodes, (id) => peersOf(id, topology)))
    for (const { to, listen } of proxies) expect(portOf(listen) === portOf(name)).toBe(to === node);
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
