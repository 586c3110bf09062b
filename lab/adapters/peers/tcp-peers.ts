/** Fake peers over TCP, for a node that runs as a process or in a container. */
import type { Server, Socket } from 'node:net';
import { messageOf } from '../../support/lab-error.ts';
import type { NodeId } from '../../formats/history/history.ts';
import { openEach, type PeerAddresses, type PeerEvents, type FakePeer } from './peer-simulator.ts';
import { createPeerServer, dialNode } from './peer-sockets.ts';
import type { RpcResponse, Call } from '../../formats/history/rpc.ts';
import { rpcLines } from '../protocols/rpc-lines.ts';
import type { PeerProtocol, ConnectionCodec } from '../protocols/peer-protocol.ts';

/** Resolves when all fake peers are listening. */
export function openTcpPeers(
  addresses: PeerAddresses,
  events: PeerEvents,
  protocol: PeerProtocol = rpcLines,
) {
  return openEach(addresses.peers, (name) => new TcpPeer(name, addresses, events, protocol));
}

class TcpPeer implements FakePeer {
  readonly server: Server;
  readonly #name: NodeId;
  readonly #node: PeerAddresses;
  readonly #events: PeerEvents;
  readonly #protocol: PeerProtocol;
  readonly #incoming = new Set<Socket>();
  /** The connection on which this peer sends RPCs to the node, while it is open. */
  #outgoing: { readonly socket: Socket; readonly translator: ConnectionCodec } | undefined;
  /** Set while an RPC that ends its connection has no response. Later RPCs wait, to stay in order. */
  #closing: Promise<void> | undefined;
  #calls = 0;
  #isOver = false;
  readonly #open = new Map<number, (response: RpcResponse | undefined) => void>();

  constructor(name: NodeId, node: PeerAddresses, events: PeerEvents, protocol: PeerProtocol) {
    this.#name = name;
    this.#node = node;
    this.#events = events;
    this.#protocol = protocol;
    this.server = createPeerServer(protocol, (socket) => this.#accept(socket));
    this.server.on('connection', (socket) => {
      this.#incoming.add(socket);
      socket.once('close', () => this.#incoming.delete(socket));
    });
  }

  call(call: Call, isHeartbeat: boolean): Promise<RpcResponse | undefined> {
    if (this.#isOver) return Promise.resolve(undefined);
    if (this.#closing !== undefined) return this.#closing.then(() => this.call(call, isHeartbeat));
    const { socket, translator } = (this.#outgoing ??= this.#dial());
    const response = new Promise<RpcResponse | undefined>((resolve) => {
      const id = ++this.#calls;
      const bytes = translator.writeCall(id, call, isHeartbeat);
      if (bytes === undefined) resolve(undefined);
      else {
        this.#open.set(id, resolve);
        socket.write(bytes);
      }
    });
    if (this.#protocol.endsConnection?.(call) === true)
      this.#closing = response.then(() => {
        socket.destroy();
        this.#outgoing = undefined;
        this.#closing = undefined;
      });
    return response;
  }

  hangUp(): void {
    for (const socket of [...this.#incoming, this.#outgoing?.socket]) socket?.destroy();
  }

  end(): void {
    this.#isOver = true;
    this.hangUp();
  }

  #dial(): { readonly socket: Socket; readonly translator: ConnectionCodec } {
    const { node, name } = this.#node;
    const socket = dialNode(this.#protocol, node);
    const translator = this.#protocol.open({ from: this.#name, to: name });
    this.#read(socket, (data) => {
      for (const { re, response } of translator.readResponses(data)) {
        this.#open.get(re)?.(response);
        this.#open.delete(re);
      }
    });
    socket.once('close', () => {
      if (this.#outgoing?.socket !== socket) return;
      this.#outgoing = undefined;
      for (const resolve of this.#open.values()) resolve(undefined);
      this.#open.clear();
    });
    return { socket, translator };
  }

  #accept(socket: Socket): void {
    const translator = this.#protocol.open({ from: this.#node.name, to: this.#name });
    const lose = (): void => {
      if (this.#protocol.respondsInOrder) socket.destroy();
    };
    this.#read(socket, (data) => {
      for (const { id, call } of translator.readCalls(data)) {
        let hasResponded = false;
        const respond = (reply: RpcResponse): void => {
          if (hasResponded || socket.destroyed) return;
          hasResponded = true;
          socket.write(translator.writeResponse(id, reply));
        };
        this.#events.onCall(this.#name, call, respond, lose);
      }
      // A fake peer serves only Raft. Closing the connection keeps the node from waiting for a response.
      if (translator.isOtherProtocol === true) socket.destroy();
    });
  }

  /**
   * Passes the socket's data to `take`. If `take` throws, reports the data as invalid and closes the
   * connection.
   */
  #read(socket: Socket, take: (data: Buffer) => void): void {
    // Ignore socket errors. They are expected, because a node that exits resets its connections.
    socket.on('error', () => undefined);
    socket.on('data', (data: Buffer) => {
      try {
        take(data);
      } catch (error) {
        this.#events.onBadLine(this.#name, messageOf(error), error);
        socket.destroy();
      }
    });
  }
}
