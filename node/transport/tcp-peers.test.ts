import type { Server, Socket } from 'node:net';
import { connect, createServer } from 'node:net';
import type { AddressInfo } from 'node:net';
import { isDeepStrictEqual } from 'node:util';
import { afterEach, describe, expect, test } from '@jest/globals';
import type { Message } from '../core/messages.ts';
import { openTcpPeers } from './tcp-peers.ts';
import type { Address, Transport, TransportOptions } from './transport.ts';

const cleanup: (() => unknown)[] = [];
afterEach(async () => {
  for (const undo of cleanup.splice(0).reverse()) await undo();
});

async function freeAddress(): Promise<Address> {
  const server = createServer();
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  const { port } = server.address() as AddressInfo;
  await new Promise((resolve) => server.close(resolve));
  return { host: '127.0.0.1', port };
}

/** A proxy that can drop bytes mid-stream, like a faulty link. */
async function proxy(target: Address): Promise<{
  address: Address;
  swallow: (lost: boolean) => void;
  /** Returns the number of dropped bytes. */
  swallowed: () => number;
  dialled: () => number;
}> {
  let swallowing = false;
  let swallowed = 0;
  let dialled = 0;
  const sockets = new Set<Socket>();
  const server: Server = createServer((near) => {
    dialled += 1;
    const far = connect(target);
    for (const [from, to] of [
      [near, far],
      [far, near],
    ] as const) {
      sockets.add(from);
      from.on('data', (chunk: Buffer) => {
        if (swallowing) swallowed += chunk.length;
        else to.write(chunk);
      });
      from.on('error', () => to.destroy());
      from.on('close', () => to.destroy());
    }
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  cleanup.push(() => {
    for (const socket of sockets) socket.destroy();
    server.close();
  });
  const { port } = server.address() as AddressInfo;
  return {
    address: { host: '127.0.0.1', port },
    swallow: (lost) => {
      swallowing = lost;
    },
    swallowed: () => swallowed,
    dialled: () => dialled,
  };
}

interface Peer {
  transport: Transport;
  received: Message[];
  restarts: string[];
}

async function peer(
  id: string,
  listen: Address,
  peers: Record<string, Address>,
  changes: Partial<TransportOptions> = {},
): Promise<Peer> {
  const received: Message[] = [];
  const restarts: string[] = [];
  const transport = await openTcpPeers({
    id,
    incarnation: 1,
    token: 'secret',
    listen,
    peers: new Map(Object.entries(peers)),
    events: {
      onMessages: (_from, messages) => received.push(...messages),
      onPeerRestarted: (restarted) => restarts.push(restarted),
    },
    note: () => undefined,
    ...changes,
  });
  cleanup.push(() => transport[Symbol.asyncDispose]());
  return { transport, received, restarts };
}

/** Polls until `condition` is true. The timeout is generous because test machines are shared. */
async function until(condition: () => boolean): Promise<void> {
  for (let left = 1_000; !condition(); left -= 1) {
    if (left === 0) throw new Error(`timed out after 20 s: ${String(condition)}`);
    await new Promise((resolve) => setTimeout(resolve, 20));
  }
}

const stale = (term: number): Message => ({ kind: 'stale', term });

/** Undelivered messages are resent after this many polls of the `until` helper. */
const resendPolls = 100;

/**
 * Resends the messages, as Raft would, until they all arrive consecutively. Resending is needed because on a
 * busy machine a connection can be silent for a second. The transport then replaces the connection, and the
 * messages in flight are lost.
 */
async function deliver(
  sender: Peer,
  to: string,
  messages: readonly Message[],
  receiver: Peer,
): Promise<void> {
  let polls = 0;
  await until(() => {
    if (isDeepStrictEqual(receiver.received.slice(-messages.length), messages)) return true;
    if (polls % resendPolls === 0 && !sender.transport.send(to, messages)) return false;
    polls += 1;
    return false;
  });
}

describe('peers over TCP', () => {
  test('deliver messages intact and in order, including large ones', async () => {
    const [a, b] = [await freeAddress(), await freeAddress()];
    const left = await peer('a', a, { b });
    const right = await peer('b', b, { a });
    const command = new Uint8Array(300_000).fill(5);
    const messages: Message[] = [
      stale(1),
      ...Array.from(
        { length: 8 },
        (_, attempt) => ({ kind: 'forward', term: 1, incarnation: 1, attempt, command }) as const,
      ),
      stale(2),
    ];
    await deliver(left, 'b', messages, right);
    expect(left.transport.send('nobody', [stale(1)])).toBe(false);
  });

  test('connect to a peer that starts late or restarts, and report the restart', async () => {
    const [a, b] = [await freeAddress(), await freeAddress()];
    const left = await peer('a', a, { b });
    expect(left.transport.send('b', [stale(1)])).toBe(false);
    const right = await peer('b', b, { a });
    await deliver(right, 'a', [stale(1)], left);
    await right.transport[Symbol.asyncDispose]();
    const again = await peer('b', b, { a }, { incarnation: 2 });
    await deliver(again, 'a', [stale(2)], left);
    expect(left.restarts).toEqual(['b']);
  });

  test('replace the connection when bytes are lost mid-stream, and never deliver corrupt messages', async () => {
    const [a, b] = [await freeAddress(), await freeAddress()];
    const link = await proxy(b);
    const left = await peer('a', a, { b: link.address });
    const right = await peer('b', b, { a });
    await deliver(left, 'b', [stale(1)], right);
    const command = Buffer.alloc(10_000);
    const lost: Message = { kind: 'forward', term: 1, incarnation: 1, attempt: 1, command };
    link.swallow(true);
    left.transport.send('b', [lost]);
    await until(() => link.swallowed() > command.length / 2);
    link.swallow(false);
    const dialled = link.dialled();
    await until(() => link.dialled() > dialled);
    await deliver(left, 'b', [stale(3)], right);
    expect(right.received).not.toContainEqual(lost);
  });

  test('keep redialling a link that drops everything', async () => {
    const [a, b] = [await freeAddress(), await freeAddress()];
    const link = await proxy(b);
    await peer('a', a, { b: link.address });
    await peer('b', b, { a });
    link.swallow(true);
    await until(() => link.dialled() >= 3);
  });

  test('reject a wrong token, a wrong recipient, an unknown name and a missing greeting', async () => {
    const b = await freeAddress();
    const notes: string[] = [];
    const right = await peer(
      'b',
      b,
      { a: await freeAddress() },
      {
        note: (_message, { reason }) => notes.push(String(reason)),
      },
    );
    const invalidPeers = [
      await peer('a', await freeAddress(), { b }, { token: 'wrong' }),
      await peer('a', await freeAddress(), { c: b }),
      await peer('x', await freeAddress(), { b }),
    ];
    await until(() => notes.length > 0);
    for (const { transport } of invalidPeers) {
      transport.send('b', [stale(9)]);
      transport.send('c', [stale(9)]);
    }
    const socket = connect(b);
    const ended = new Promise((resolve) => socket.once('close', resolve));
    socket.on('error', () => undefined);
    socket.write('GET / HTTP/1.1\r\nhost: here\r\n\r\n');
    await ended;
    expect(right.received).toEqual([]);
    expect(notes[0]).toMatch(/token|\bc\b.*\bb\b|^x\b.*RAFT_PEERS/);
  });
});
