/** Opens the connections of a fake peer, over plain TCP or TLS. */
import { connect, createServer, type Server, type Socket } from 'node:net';
import * as tls from 'node:tls';
import type { PeerProtocol } from '../protocols/peer-protocol.ts';
import { parseAddress } from '../../support/address.ts';

type Encryption = Pick<PeerProtocol, 'tls' | 'byteBeforeTls'>;

/** Returns a server that passes each connection to `accept`, after the TLS handshake if there is one. */
export function createPeerServer(
  { tls: certificates, byteBeforeTls }: Encryption,
  accept: (socket: Socket) => void,
): Server {
  if (certificates === undefined) return createServer({ noDelay: true }, accept);
  const handshakes = tls.createServer(certificates, accept);
  return createServer({ noDelay: true }, (socket) => {
    socket.on('error', () => undefined);
    if (byteBeforeTls === undefined) handshakes.emit('connection', socket);
    else
      socket.once('readable', () => {
        const first = socket.read(1) as Buffer | null;
        // Any other byte selects another protocol of a shared port, which a fake peer does not serve.
        if (first?.[0] === byteBeforeTls) handshakes.emit('connection', socket);
        else socket.destroy();
      });
  });
}

export function dialNode({ tls: certificates, byteBeforeTls }: Encryption, address: string): Socket {
  const socket = connect({ ...parseAddress(address), noDelay: true });
  if (certificates === undefined) return socket;
  if (byteBeforeTls !== undefined) socket.write(Buffer.of(byteBeforeTls));
  // Do not verify the node's certificate. The lab tests only its Raft behaviour.
  return tls.connect({ ...certificates, socket, rejectUnauthorized: false });
}
