import { expect, test } from '@jest/globals';
import { once } from 'node:events';
import { createServer, type Socket } from 'node:net';
import { addressOf } from '../../support/address.ts';
import { Connection } from './connection.ts';
import { ownSockets } from './sockets.ts';
import { toxicSchema } from './toxic.ts';

test('a reset closes a socket whose shutdown is pending', async () => {
  const server = createServer({ allowHalfOpen: true });
  await ownSockets.listen(server, '127.0.0.1:0');
  const [[client], upstream] = await Promise.all([
    once(server, 'connection') as Promise<[Socket]>,
    ownSockets.dial(addressOf(server)),
  ]);
  server.close();
  const reset = toxicSchema.parse({
    name: 'r',
    stream: 'upstream',
    type: 'reset_peer',
    attributes: { timeout: 0 },
  });
  const blackHole = toxicSchema.parse({
    name: 'b',
    stream: 'downstream',
    type: 'timeout',
    attributes: { timeout: 0 },
  });
  const connection = new Connection(client, upstream, [reset, blackHole], undefined, () => undefined);
  const closed = once(client, 'close');
  // The two toxics of a partition are removed one after the other, and a message arrives in between.
  connection.chain(blackHole).remove(blackHole);
  process.nextTick(() => client.emit('data', Buffer.from('heartbeat')));
  expect(await closed).toEqual([false]);
});
