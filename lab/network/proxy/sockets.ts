/**
 * Opens the proxy's sockets. On transparent links, the proxy runs in the router's network namespace, which has no
 * route to the lab. A socket stays in the namespace in which it was created, so the lab creates those with loopback
 * addresses, and passes them over the IPC channel. That needs no privileges, and adds no hop.
 */
import type { ChildProcess } from 'node:child_process';
import { EventEmitter, once } from 'node:events';
import { connect, createServer, type Server, type Socket } from 'node:net';
import { parseAddress } from '../../support/address.ts';

/** Only ends a hang. It must exceed a handshake whose first packets are lost. */
const dialTimeoutMs = 10_000;

export interface Sockets {
  listen(server: Server, address: string): Promise<void>;
  /** Resolves with a socket that allows half-open connections. */
  dial(address: string): Promise<Socket>;
}

interface SocketRequest {
  readonly id: string;
  readonly kind: keyof Sockets;
  readonly address: string;
}

interface SocketResponse {
  readonly id: string;
  readonly error?: string;
}

export const ownSockets: Sockets = {
  async listen(server, address) {
    await once(server.listen({ ...parseAddress(address), exclusive: true }), 'listening');
  },
  async dial(address) {
    const socket = connect({
      ...parseAddress(address),
      allowHalfOpen: true,
      noDelay: true,
      timeout: dialTimeoutMs,
    });
    socket
      .on('error', () => undefined)
      .once('timeout', () => socket.destroy(new Error('the dial timed out')));
    // Bytes that this process has read would be lost if the socket is passed on.
    await once(socket.pause(), 'connect');
    return socket.setTimeout(0);
  },
};

/** Returns the sockets of a proxy whose parent calls `serveSockets`. */
export function socketsWithParent(): Sockets {
  const responses = new EventEmitter();
  let requests = 0;
  process.on('message', ({ id, error }: SocketResponse, handle) => responses.emit(id, handle, error));
  async function request(kind: keyof Sockets, address: string): Promise<Server | Socket> {
    const id = `${++requests}`;
    process.send?.({ id, kind, address } satisfies SocketRequest);
    const [handle, error] = (await once(responses, id)) as [Server | Socket | undefined, string | undefined];
    if (handle === undefined) throw new Error(error);
    return handle;
  }
  const isParents = (address: string): boolean => address.startsWith('127.');
  return {
    async listen(server, address) {
      if (!isParents(address)) return ownSockets.listen(server, address);
      await once(server.listen(await request('listen', address)), 'listening');
    },
    async dial(address) {
      if (!isParents(address)) return ownSockets.dial(address);
      const socket = (await request('dial', address)) as Socket;
      socket.allowHalfOpen = true;
      return socket.on('error', () => undefined);
    },
  };
}

/** Creates the sockets that the proxy process asks for. */
export function serveSockets(proxy: ChildProcess): void {
  const respond = (response: SocketResponse, handle?: Server | Socket): Promise<void> =>
    new Promise((resolve) => proxy.send(response, handle, () => resolve()));
  async function serve({ id, kind, address }: SocketRequest): Promise<void> {
    if (kind === 'dial') return respond({ id }, (await ownSockets.dial(address)).unref());
    // A connection can arrive before the proxy has the socket.
    const server = createServer((early) => early.destroy()).unref();
    await ownSockets.listen(server, address);
    await respond({ id }, server);
    server.close();
  }
  proxy.on('message', (request: SocketRequest) => {
    serve(request).catch((error: unknown) => respond({ id: request.id, error: String(error) }));
  });
}
