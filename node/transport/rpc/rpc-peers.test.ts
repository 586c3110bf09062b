/** Tests the JSON RPC transport against a fake peer on a plain TCP socket. */
import type { AddressInfo, Server, Socket } from 'node:net';
import { connect, createServer } from 'node:net';
import { afterEach, beforeEach, describe, expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import type { Message } from '../../core/messages.ts';
import type { Transport } from '../transport.ts';
import { LineReader } from './line-reader.ts';
import { openRpcPeers } from './rpc-peers.ts';

const heartbeat = { kind: 'heartbeat', term: 5, round: 1, commit: 0, sent: { index: 0, term: 0 } } as const;
const request = {
  type: 'AppendEntries',
  id: 1,
  from: 'a',
  term: 5,
  prevLogIndex: 0,
  prevLogTerm: 0,
  entries: [],
};
const beat = { ...request, leaderCommit: 0 };

let transport: Transport;
let port: number;
let received: Message[] = [];
/** The fake peer's server, and the requests that it has received on each connection. */
let peer: Server;
let connections: { readonly socket: Socket; readonly lines: unknown[] }[] = [];

async function listening(server: Server): Promise<number> {
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  return (server.address() as AddressInfo).port;
}

/** Returns an array to which each line that the socket receives is appended as parsed JSON. */
function linesOf(socket: Socket): unknown[] {
  const lines: unknown[] = [];
  const reader = new LineReader();
  socket.on('error', () => undefined);
  socket.on('data', (chunk: Buffer) =>
    lines.push(...reader.push(chunk).map((line) => JSON.parse(line) as unknown)),
  );
  return lines;
}

beforeEach(async () => {
  received = [];
  connections = [];
  peer = createServer((socket) => connections.push({ socket, lines: linesOf(socket) }));
  const peerPort = await listening(peer);
  const probe = createServer();
  port = await listening(probe);
  await new Promise((resolve) => probe.close(resolve));
  transport = await openRpcPeers({
    id: 'b',
    incarnation: 1,
    token: 'secret',
    listen: { host: '127.0.0.1', port },
    peers: new Map([['a', { host: '127.0.0.1', port: peerPort }]]),
    events: { onMessages: (_from, messages) => received.push(...messages), onPeerRestarted: () => undefined },
    note: () => undefined,
  });
});
afterEach(async () => {
  await transport[Symbol.asyncDispose]();
  for (const { socket } of connections) socket.destroy();
  peer.close();
});

async function until(condition: () => boolean): Promise<void> {
  for (let left = 1_000; !condition(); left -= 1) {
    if (left === 0) throw new Error(`timed out after 20 s: ${String(condition)}`);
    await new Promise((resolve) => setTimeout(resolve, 20));
  }
}

/** Responds to the latest request on one of the fake peer's connections. */
function respond(connection: number, fields: object): void {
  const { socket, lines } = connections[connection] ?? {};
  const { id } = lines?.at(-1) as { id: number };
  socket?.write(written({ re: id, term: 5, ...fields }));
}

const written = (line: unknown): string => `${JSON.stringify(line)}\n`;

/** Sends bytes on a new connection, and waits until the node closes it. */
async function closed(bytes: string | Uint8Array): Promise<void> {
  await new Promise<void>((resolve) => {
    const socket = connect(port, '127.0.0.1', () => socket.write(bytes));
    socket.on('error', () => undefined);
    socket.on('data', () => undefined);
    socket.once('close', () => resolve());
  });
}

describe('requests and responses', () => {
  test('use the same connection, in both directions', async () => {
    await until(() => transport.send('a', [heartbeat]));
    await until(() => connections[0]?.lines.length === 1);
    expect(connections[0]?.lines).toMatchObject([{ type: 'AppendEntries', from: 'b', term: 5 }]);
    respond(0, { success: true });
    await until(() => received.length === 1);
    expect(received).toMatchObject([{ kind: 'heartbeat-ack', round: 1 }]);

    const mine = connect(port, '127.0.0.1');
    const responses = linesOf(mine);
    mine.write(written(beat));
    await until(() => received.length === 3);
    expect(
      transport.send('a', [{ kind: 'heartbeat-ack', term: 5, round: 1, matched: 0, missing: false }]),
    ).toBe(true);
    await until(() => responses.length === 1);
    expect(responses).toEqual([{ re: 1, term: 5, success: true }]);
    mine.destroy();
  });

  test('are lost when their connection closes, and the peer is redialled', async () => {
    await until(() => transport.send('a', [heartbeat]));
    await until(() => connections[0]?.lines.length === 1);
    const { id } = connections[0]?.lines[0] as { id: number };
    connections[0]?.socket.destroy();
    await until(() => connections.length === 2);
    await until(() => transport.send('a', [{ ...heartbeat, round: 2 }]));
    await until(() => connections[1]?.lines.length === 1);
    respond(1, { re: id, success: true });
    respond(1, { success: true });
    await until(() => received.length > 0);
    expect(received).toMatchObject([{ kind: 'heartbeat-ack', round: 2 }]);
  });

  test('time out, and the connection is replaced', async () => {
    await until(() => transport.send('a', [heartbeat]));
    await until(() => connections.length === 2);
    expect(connections[0]?.lines).toHaveLength(1);
  });
});

describe('an invalid line', () => {
  test('closes its connection without affecting other connections', async () => {
    const wrongLine = fc.oneof(
      fc.string({ minLength: 1 }).filter((text) => !text.includes('\n')),
      fc.json(),
      fc
        .tuple(
          fc.constantFrom(...Object.keys(beat).filter((name) => name !== 'from')),
          fc.json({ maxDepth: 1 }),
        )
        .filter(([name, value]) => typeof JSON.parse(value) !== typeof beat[name as keyof typeof beat])
        .map(([name, value]) => JSON.stringify({ ...beat, [name]: JSON.parse(value) as unknown })),
    );
    await fc.assert(
      fc.property(wrongLine, async (line) => {
        await closed(`${line}\n`);
        expect(received).toEqual([]);
      }),
      { numRuns: 200 },
    );
    await closed(written({ ...beat, from: 'nobody' }));
    await closed(written({ ...beat, from: 'b' }));
    await closed(written({ ...beat, entries: '['.repeat(10) }));
    await closed(`${'['.repeat(2 ** 20)}\n`);
    expect(received).toEqual([]);
    const good = connect(port, '127.0.0.1', () => good.write(written(beat)));
    await until(() => received.length === 2);
    good.destroy();
  });

  test('closes its connection once it exceeds the length limit', async () => {
    await closed(Buffer.alloc(2 ** 24 + 2 ** 20, 'a'));
  });

  test('in a response closes the outgoing connection', async () => {
    await until(() => transport.send('a', [heartbeat]));
    await until(() => connections[0]?.lines.length === 1);
    respond(0, { success: 'yes' });
    await until(() => connections.length === 2);
    expect(received).toEqual([]);
  });
});
