/**
 * The connection handling that both peer protocols share: an outgoing link to each peer, and one listener for
 * incoming connections. An incoming connection must identify its peer. Only a limited number of unidentified
 * connections stay open, so that they cannot lock out real peers.
 */
import { once } from 'node:events';
import { createServer, type Socket } from 'node:net';
import type { NodeId } from '../core/ids.ts';
import type { Message } from '../core/messages.ts';
import { MalformedBytes } from '../encoding/bytes.ts';
import { beatMs } from './dialler.ts';
import type { Transport, TransportOptions } from './transport.ts';

const maxConnections = 256;
/** Maximum number of connections that have not identified a peer yet. Beyond it, the oldest is closed. */
const maxUnidentified = 64;
/** Rate limit for logging rejected connections: at most one line per interval. */
const noteEveryMs = 5_000;

interface Link {
  /** Returns false if the messages were not sent. */
  send(messages: readonly Message[]): boolean;
  /** Advances the link's timers. Called every `beatMs`. */
  beat(): void;
  close(): void;
}

/** An incoming connection. */
export interface Connection {
  readonly socket: Socket;
  /** Null until the peer has identified itself. */
  peer: NodeId | null;
}

/**
 * Returns the data handler for a new connection. If the handler throws `MalformedBytes`, the connection is
 * closed.
 */
export type Accept = (connection: Connection) => (chunk: Buffer) => void;

/** Binds the listening port, then starts dialling the peers. Rejects if the port cannot be bound. */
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
  /** The open incoming connections, oldest first. */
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
    const unidentified = [...connections].filter((each) => each.peer === null && !each.socket.destroyed);
    for (const oldest of unidentified.slice(0, -maxUnidentified)) oldest.socket.destroy();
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
