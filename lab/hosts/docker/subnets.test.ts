import { describe, expect, test } from '@jest/globals';
import { freeSubnets, parseCidr, parseRoutes, type Subnet } from './subnets.ts';

function take(count: number, taken: Parameters<typeof freeSubnets>[0], random = 0): Subnet[] {
  return freeSubnets(taken, () => random)
    .take(count)
    .toArray();
}

describe('freeSubnets', () => {
  test('assigns addresses to the gateway, the proxy and the node', () => {
    expect(take(2, [])).toEqual([
      { cidr: '10.213.0.0/29', gateway: '10.213.0.1', proxy: '10.213.0.2', node: '10.213.0.3' },
      { cidr: '10.213.0.8/29', gateway: '10.213.0.9', proxy: '10.213.0.10', node: '10.213.0.11' },
    ]);
  });

  test('starts at a random offset and wraps around to the start of the pool', () => {
    const cidrs = take(2, [], 0.999_99).map((subnet) => subnet.cidr);
    expect(cidrs).toEqual(['10.213.255.248/29', '10.213.0.0/29']);
  });

  test('skips a subnet even if only one of its addresses is taken', () => {
    expect(take(1, [parseCidr('10.213.0.7/32')])[0]?.cidr).toBe('10.213.0.8/29');
  });

  test('moves on to the next pool if a route covers the whole pool', () => {
    expect(take(1, [parseCidr('10.0.0.0/8')])[0]?.cidr).toBe('172.29.0.0/29');
  });

  test('skips ranges that the caller adds during the iteration', () => {
    const taken = [parseCidr('10.213.0.0/29')];
    const subnets = freeSubnets(taken, () => 0);
    expect(subnets.next().value).toMatchObject({ cidr: '10.213.0.8/29' });
    taken.push(parseCidr('10.213.0.16/28'));
    expect(subnets.next().value).toMatchObject({ cidr: '10.213.0.32/29' });
  });

  test('yields nothing if all addresses are taken', () => {
    expect(take(1, [parseCidr('0.0.0.0/0')])).toEqual([]);
  });
});

test('parseRoutes reads destinations and masks, without the default route', () => {
  const table = [
    'Iface\tDestination\tGateway \tFlags\tRefCnt\tUse\tMetric\tMask\t\tMTU\tWindow\tIRTT',
    'eth0\t00000000\t010200C0\t0003\t0\t0\t0\t00000000\t0\t0\t0',
    'docker0\t000011AC\t00000000\t0001\t0\t0\t0\t0000FFFF\t0\t0\t0',
    '',
  ].join('\n');
  expect(parseRoutes(table)).toEqual([{ interface: 'docker0', ...parseCidr('172.17.0.0/16') }]);
});
