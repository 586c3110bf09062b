/** Thousands of idle or slow connections must use little memory and must not lock out other clients. */
import { readFile } from 'node:fs/promises';
import type { Socket } from 'node:net';
import { connect } from 'node:net';
import { describe, expect, test } from '@jest/globals';
import { TestCluster, until } from '../testing/processes.ts';

const connections = 3_000;
/**
 * Limit on the node's memory growth. It is well above what the idle connections need (about 10 KiB each), and
 * well below what preallocating a request body for each connection would need.
 */
const maxGrowthKiB = 200 * 1_024;

async function residentKiB(pid: number): Promise<number> {
  const status = await readFile(`/proc/${pid}/status`, 'utf8');
  return Number(/^VmRSS:\s+(\d+)/m.exec(status)?.[1]);
}

describe('a node with thousands of connections', () => {
  (process.platform === 'linux' ? test : test.skip)(
    'still serves other clients, with bounded memory',
    async () => {
      await using cluster = await TestCluster.start(1);
      const port = cluster.clientPort('n1');
      const before = await residentKiB(cluster.pid('n1'));
      const sockets: Socket[] = [];
      let opened = 0;
      for (let at = 0; at < connections; at += 1) {
        const socket = connect(port, '127.0.0.1', () => {
          opened += 1;
          // A third of the connections send nothing, a third stall in the headers, and a third stall in the
          // body.
          if (at % 3 === 1) socket.write('GET /status HTTP/1.1\r\nhost: n\r\nx-slow:');
          if (at % 3 === 2) {
            socket.write(
              'PUT /registers/x HTTP/1.1\r\nhost: n\r\ncontent-type: application/json\r\ncontent-length: 900000\r\n\r\n{"value":"',
            );
          }
        });
        socket.on('error', () => undefined);
        sockets.push(socket);
      }
      await until('all are connected', () => Promise.resolve(opened === connections));
      await cluster.write('n1', 'x', 'served');
      expect(await cluster.read('n1', 'x')).toBe('served');
      expect((await residentKiB(cluster.pid('n1'))) - before).toBeLessThan(maxGrowthKiB);
      for (const socket of sockets) socket.destroy();
      await cluster.write('n1', 'x', 'after');
    },
  );
});
