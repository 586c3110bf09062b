/**
 * The part that both protocols share: a link to each peer, and one listener for the connections that peers dial.
 * Strangers cannot keep peers out, and cost little.
 */
import { once } from 'node:events';
import { createServer, type Socket } from 'node:net';
import type { NodeId } from '../core/ids.ts';
import type { Message } from '../core/messages.ts';
import { MalformedBytes } from '../encoding/bytes.ts';
import { beatMs } from './dialler.ts';
import type { Transport, TransportOptions } from './transport.ts';

const maxConnections = 256;
/** Connections that have named no peer yet; beyond it the oldest is closed. */
const maxStrangers = 64;
/** One note about strangers in this time, however many come. */
const noteEveryMs = 5_000;

interface Link {
  /** Returns false when the messages were not given to the network. */
  send(messages: readonly Message[]): boolean;
  /** One beat went by. */
  beat(): void;
  close(): void;
}

/** A connection that the other side has dialled. */
export interface Connection {
  readonly socket: Socket;
  /** Null until the protocol has learned whose connection this is. */
  peer: NodeId | null;
}

/** Returns the reader of a new connection. If the reader throws `MalformedBytes`, the connection is closed. */
export type Accept = (connection: Connection) => (chunk: Buffer) => void;

/** Resolves when the listening port is bound, and dials the peers from then on. Rejects when it cannot be bound. */
export async function openPeers(
  options: TransportOptions,
  links: ReadonlyMap<NodeId, Link>,
  accept: Accept,
): Promise<Transport> {
  const stopListening = await listen(options, accept);
  const beat = (): void => links.forEach((link) => link.beat());
  const beats = setInterval(beat, beatMs);
  beat();
  return {
    send: (to, messages) => links.get(to)?.send(messages) ?? false,
    [Symbol.asyncDispose]() {
      clearInterval(beats);
      for (const link of links.values()) link.close();
      return stopListening();
    },
  };
}

async function listen(
  { listen: address, note }: TransportOptions,
  accept: Accept,
): Promise<() => Promise<void>> {
  /** Oldest first. */
  const connections = new Set<Connection>();
  let lastNoteMs = -Infinity;
  const refuse = ({ socket, peer }: Connection, reason: string): void => {
    socket.destroy();
    if (performance.now() - lastNoteMs < noteEveryMs) return;
    lastNoteMs = performance.now();
    note('closed a peer connection', { peer, from: socket.remoteAddress, reason });
  };
  const server = createServer({ noDelay: true }, (socket) => {
    const connection: Connection = { socket, peer: null };
    connections.add(connection);
    const strangers = [...connections].filter((each) => each.peer === null && !each.socket.destroyed);
    for (const oldest of strangers.slice(0, -maxStrangers)) oldest.socket.destroy();
    socket.on('error', () => socket.destroy());
    socket.once('close', () => connections.delete(connection));
    const read = accept(connection);
    socket.on('data', (chunk: Buffer) => {
      try {
        if (!socket.destroyed) read(chunk);
      } catch (error) {
        if (!(error instanceof MalformedBytes)) throw error;
        refuse(connection, error.message);
      }
    });
  });
  server.maxConnections = maxConnections;
  await once(server.listen(address.port, address.host), 'listening');
  return () => {
    for (const { socket } of connections) socket.destroy();
    return new Promise((resolve) => server.close(() => resolve()));
  };
}
