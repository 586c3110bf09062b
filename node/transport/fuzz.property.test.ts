/**
 * Fuzzes the peer port. Invalid input must close the offending connection without affecting other
 * connections.
 */
import { connect, createServer } from 'node:net';
import type { AddressInfo, Socket } from 'node:net';
import { afterEach, beforeEach, describe, expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import type { Message } from '../core/messages.ts';
import { FrameWriter } from './frames.ts';
import { encodeMessages, encodeParcel, proofOf } from './parcels.ts';
import { openTcpPeers } from './tcp-peers.ts';
import type { Address, Transport } from './transport.ts';

const token = 'secret';
let address: Address;
let transport: Transport;
let received: Message[] = [];
let connections = 0;

beforeEach(async () => {
  const probe = createServer();
  await new Promise<void>((resolve) => probe.listen(0, '127.0.0.1', resolve));
  address = { host: '127.0.0.1', port: (probe.address() as AddressInfo).port };
  await new Promise((resolve) => probe.close(resolve));
  received = [];
  transport = await openTcpPeers({
    id: 'b',
    incarnation: 1,
    token,
    listen: address,
    peers: new Map([['a', { host: '127.0.0.1', port: 1 }]]),
    events: { onMessages: (_from, messages) => received.push(...messages), onPeerRestarted: () => undefined },
    note: () => undefined,
  });
});
afterEach(async () => {
  await transport[Symbol.asyncDispose]();
});

function greeting(changes: { token?: string; to?: string } = {}): Uint8Array {
  connections += 1;
  const fields = { from: 'a', incarnation: 7, connection: connections, to: changes.to ?? 'b' };
  const proof = proofOf(changes.token ?? token, fields);
  return encodeParcel({ kind: 'greeting', greeting: fields, proof });
}

function frames(contents: readonly Uint8Array[]): Buffer {
  const writer = new FrameWriter();
  return Buffer.concat(contents.map((content) => writer.frame(content)));
}

/** Sends bytes and waits until the other side closes. */
async function closed(bytes: Uint8Array): Promise<void> {
  await new Promise<void>((resolve) => {
    const socket = connect(address.port, address.host, () => socket.end(bytes));
    socket.on('error', () => undefined);
    socket.on('data', () => undefined);
    socket.once('close', () => resolve());
  });
}

async function until(condition: () => boolean): Promise<void> {
  for (let left = 1_000; !condition(); left -= 1) {
    if (left === 0) throw new Error(`timed out after 20 s: ${String(condition)}`);
    await new Promise((resolve) => setTimeout(resolve, 20));
  }
}

/** Checks that a peer with a valid greeting can still deliver a message. */
async function expectOpen(): Promise<void> {
  const before = received.length;
  const message: Message = { kind: 'stale', term: before };
  const socket = connect(address.port, address.host);
  socket.on('error', () => undefined);
  socket.write(frames([greeting(), ...encodeMessages([message])]));
  await until(() => received.length > before);
  socket.destroy();
  expect(received.slice(before)).toEqual([message]);
}

describe('the peer port', () => {
  test('drops connections with random, truncated or corrupted bytes', async () => {
    const honest = (): Buffer => frames([greeting(), ...encodeMessages([{ kind: 'stale', term: 9 }])]);
    const sent = fc.oneof(
      fc.uint8Array({ minLength: 1, maxLength: 200 }),
      fc.nat().map((at) => {
        const bytes = honest();
        return bytes.subarray(0, at % bytes.length);
      }),
      fc.tuple(fc.nat(), fc.integer({ min: 1, max: 255 })).map(([at, flip]) => {
        // Corrupt only the greeting (handshake), because messages that follow a valid greeting are delivered.
        const bytes = frames([greeting()]);
        const offset = at % bytes.length;
        bytes.writeUInt8(bytes.readUInt8(offset) ^ flip, offset);
        return bytes;
      }),
    );
    await fc.assert(
      fc.property(sent, async (bytes) => {
        await closed(bytes);
        expect(received).toEqual([]);
      }),
      { numRuns: 300 },
    );
    await expectOpen();
  });

  test('drops a peer whose frames contain invalid messages, and delivers none of them', async () => {
    await fc.assert(
      fc.property(
        fc.array(fc.uint8Array({ maxLength: 60 }), { minLength: 1, maxLength: 4 }),
        async (contents) => {
          // 255 is not a valid kind of frame or message, so the random bytes cannot be valid by chance.
          await closed(frames([greeting(), ...contents.map((content) => Buffer.from([255, ...content]))]));
          await closed(frames([greeting(), ...contents.map((content) => Buffer.from([1, 255, ...content]))]));
          expect(received).toEqual([]);
        },
      ),
      { numRuns: 150 },
    );
    await expectOpen();
  });

  test('drops a peer with a wrong token, a wrong recipient or an oversized frame', async () => {
    const message = encodeMessages([{ kind: 'stale', term: 9 }]);
    await closed(frames([greeting({ token: 'wrong' }), ...message]));
    await closed(frames([greeting({ to: 'c' }), ...message]));
    await closed(frames([greeting(), Buffer.alloc(2 ** 23 + 1)]));
    await closed(frames([Buffer.alloc(2 ** 20)]));
    expect(received).toEqual([]);
    await expectOpen();
  });

  test('times out a slow greeting, and keeps working with many idle connections', async () => {
    const sockets: Socket[] = [];
    let ended = 0;
    const open = (): Socket => {
      const socket = connect(address.port, address.host);
      socket.on('error', () => undefined);
      socket.once('close', () => (ended += 1));
      sockets.push(socket);
      return socket;
    };
    const slow = open();
    const bytes = frames([greeting()]);
    let at = 0;
    const dripping = setInterval(() => slow.write(bytes.subarray(at, (at += 1))), 300);
    for (let left = 400; left > 0; left -= 1) open();
    await expectOpen();
    await until(() => ended === sockets.length);
    clearInterval(dripping);
    expect(at).toBeLessThan(bytes.length);
    await expectOpen();
  });
});
