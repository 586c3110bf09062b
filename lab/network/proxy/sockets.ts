/**
 * Opens the proxy's sockets. On transparent links, the proxy runs in the router's network namespace, which has no
 * route to the lab. A socket stays in the namespace in which it was created, so the lab creates those with loopback
 * addresses, and passes them over the IPC channel. That needs no privileges, and adds no hop.
 */
import type { ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { connect, createServer, type Server, type Socket } from 'node:net';
import { parseAddress } from '../../support/address.ts';
import { messageOf } from '../../support/lab-error.ts';

/** Only ends a hang. It must exceed a handshake whose first packets are lost. */
const dialTimeoutMs = 10_000;

export interface Sockets {
  listen(server: Server, address: string): Promise<void>;
  /** Resolves with a socket that allows half-open connections. */
  dial(address: string): Promise<Socket>;
}

interface SocketRequest {
  readonly id: number;
  readonly kind: keyof Sockets;
  readonly address: string;
}

interface SocketResponse {
  readonly id: number;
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

/** One end of an IPC channel. */
type Channel = ChildProcess | NodeJS.Process;

function sendOn(channel: Channel, message: object, handle?: Server | Socket): Promise<Error | null> {
  return new Promise((resolve) => {
    if (channel.connected) (channel as ChildProcess).send(message, handle, resolve);
    else resolve(new Error('the process that opens the sockets is gone'));
  });
}

/** Returns the sockets that the process at the other end creates with `serveSockets`. */
export function remoteSockets(channel: Channel): Sockets {
  const pending = new Map<number, PromiseWithResolvers<Server | Socket>>();
  let requests = 0;
  (channel as ChildProcess)
    .on('message', ({ id, error }: SocketResponse, handle?: Server | Socket) => {
      if (handle === undefined) pending.get(id)?.reject(new Error(error));
      else pending.get(id)?.resolve(handle);
    })
    .on('disconnect', () => {
      for (const { reject } of pending.values())
        reject(new Error('the process that opens the sockets is gone'));
    });
  function request(kind: keyof Sockets, address: string): Promise<Server | Socket> {
    const [id, result] = [++requests, Promise.withResolvers<Server | Socket>()];
    pending.set(id, result);
    void sendOn(channel, { id, kind, address } satisfies SocketRequest).then(
      (error) => error && result.reject(error),
    );
    return result.promise.finally(() => pending.delete(id));
  }
  return {
    async listen(server, address) {
      await once(server.listen(await request('listen', address)), 'listening');
    },
    async dial(address) {
      const socket = (await request('dial', address)) as Socket;
      socket.allowHalfOpen = true;
      return socket.on('error', () => undefined);
    },
  };
}

/** Returns the sockets of a proxy whose parent calls `serveSockets`. */
export function socketsWithParent(): Sockets {
  const parents = remoteSockets(process);
  const socketsAt = (address: string): Sockets => (address.startsWith('127.') ? parents : ownSockets);
  return {
    listen: (server, address) => socketsAt(address).listen(server, address),
    dial: (address) => socketsAt(address).dial(address),
  };
}

/** Creates the sockets that the process at the other end asks for. */
export function serveSockets(channel: Channel): void {
  const respond = (response: SocketResponse, handle?: Server | Socket): Promise<unknown> =>
    sendOn(channel, response, handle);
  async function serve({ id, kind, address }: SocketRequest): Promise<unknown> {
    if (kind === 'dial') return respond({ id }, (await ownSockets.dial(address)).unref());
    // A connection can arrive before the other process has the socket.
    const server = createServer((early) => early.destroy()).unref();
    await ownSockets.listen(server, address);
    await respond({ id }, server);
    return server.close();
  }
  (channel as ChildProcess).on('message', (request: SocketRequest) => {
    serve(request).catch((error: unknown) => respond({ id: request.id, error: messageOf(error) }));
  });
}
