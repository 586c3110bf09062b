import { expect, test } from '@jest/globals';
import { listenersIn } from './socket-table.ts';

const line = (local: string, remote: string, state: string) =>
  `   0: ${local} ${remote} ${state} 00000000:00000000 00:00000000 00000000  1000        0 4711 1 0 100\n`;

test.each([
  ['0100007F', '127.0.0.1'],
  ['00000000', '0.0.0.0'],
  ['00000000000000000000000000000000', '0.0.0.0'],
  ['0000000000000000FFFF000002004D0A', '10.77.0.2'],
  ['00000000000000000000000001000000', 'ipv6'],
])('the address %s is %s', (hex, host) => {
  expect(listenersIn(line(`${hex}:1F90`, '00000000:0000', '0A'))).toEqual([
    { protocol: 'tcp', host, port: 8080, inode: '4711' },
  ]);
});

test('a bound UDP socket is a listener, and a connection is not', () => {
  const tables = line('0100007F:0035', '00000000:0000', '07') + line('0100007F:1F90', '0100007F:9C40', '01');
  expect(listenersIn(tables)).toMatchObject([{ protocol: 'udp', port: 53 }]);
});
