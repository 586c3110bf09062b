/**
 * The transport for this node's own binary peer protocol. Each node dials one connection per peer for its
 * outgoing messages (`peer-link.ts`), and listens for incoming connections. An incoming connection is closed
 * unless it promptly sends a valid greeting (handshake).
 */
import type { Socket } from 'node:net';
import type { NodeId } from '../core/ids.ts';
import { MalformedBytes } from '../encoding/bytes.ts';
import { FrameReader, FrameWriter } from './frames.ts';
import { decodeParcel, encodeParcel, type Greeting, isProven, type Parcel } from './parcels.ts';
import { PeerLink } from './peer-link.ts';
import { type Accept, openPeers } from './peers.ts';
import type { Transport, TransportOptions } from './transport.ts';

/**
 * Deadline for the greeting (handshake). It is measured from the start of the connection, so that a sender
 * cannot extend it by trickling bytes.
 */
const greetingLimitMs = 2_000;
/** Idle timeout after the greeting. A healthy peer pings several times per second. */
const silenceLimitMs = 10_000;
/** Maximum number of bytes accepted before the greeting is complete. */
const maxGreetingBytes = 2 ** 12;

export function openTcpPeers(options: TransportOptions): Promise<Transport> {
  const links = new Map(
    [...options.peers].map(([peer, address]) => [peer, new PeerLink(options, peer, address)]),
  );
  return openPeers(options, links, acceptParcels(options));
}

function acceptParcels({ id, peers, token, events }: TransportOptions): Accept {
  /** The latest connection of each peer. */
  const latest = new Map<NodeId, Greeting & { readonly socket: Socket }>();

  /** Validates the greeting of a connection, and returns the peer that sent it. */
  const admit = (socket: Socket, parcel: Parcel): NodeId => {
    if (parcel.kind !== 'greeting') throw new MalformedBytes(`expected a greeting first, saw ${parcel.kind}`);
    const { greeting, proof } = parcel;
    const { from, to, incarnation, connection } = greeting;
    if (!isProven(token, greeting, proof))
      throw new MalformedBytes('the greeting was signed with a different cluster token');
    if (to !== id) throw new MalformedBytes(`the greeting is for ${to}, but this node is ${id}`);
    if (!peers.has(from)) throw new MalformedBytes(`${from} is not in RAFT_PEERS`);
    const earlier = latest.get(from);
    if (earlier?.incarnation === incarnation && earlier.connection > connection) {
      throw new MalformedBytes(`connection ${connection} of ${from} was already replaced`);
    }
    latest.set(from, { ...greeting, socket });
    socket.setTimeout(silenceLimitMs, () => socket.destroy());
    earlier?.socket.destroy();
    if (earlier !== undefined && earlier.incarnation !== incarnation) events.onPeerRestarted(from);
    return from;
  };

  return (connection) => {
    const { socket } = connection;
    const greetingLimit = setTimeout(() => {
      if (connection.peer === null) socket.destroy();
    }, greetingLimitMs);
    socket.once('close', () => clearTimeout(greetingLimit));
    const reader = new FrameReader();
    const writer = new FrameWriter();
    return (chunk) => {
      if (connection.peer === null && socket.bytesRead > maxGreetingBytes) {
        throw new MalformedBytes(`expected a greeting within ${maxGreetingBytes} bytes`);
      }
      for (const content of reader.push(chunk)) {
        const parcel = decodeParcel(content);
        if (connection.peer === null) connection.peer = admit(socket, parcel);
        else if (parcel.kind === 'messages') events.onMessages(connection.peer, parcel.messages);
        else if (parcel.kind === 'ping') socket.write(writer.frame(encodeParcel({ kind: 'pong' })));
        else throw new MalformedBytes(`expected messages or a ping, saw a ${parcel.kind}`);
      }
    };
  };
}
