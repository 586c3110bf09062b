/** Fake peers over TCP, for a node that runs as a process or in a container. */
import { connect, createServer, type Server, type Socket } from 'node:net';
import * as tls from 'node:tls';
import { messageOf } from '../../support/lab-error.ts';
import { parseAddress } from '../proxy/address.ts';
import type { NodeId } from '../../formats/history/history.ts';
import { openEach, type PeerAddresses, type PeerEvents, type FakePeer } from './peer-simulator.ts';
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
  #calls = 0;
  #isOver = false;
  readonly #open = new Map<number, (response: RpcResponse | undefined) => void>();

  constructor(name: NodeId, node: PeerAddresses, events: PeerEvents, protocol: PeerProtocol) {
    this.#name = name;
    this.#node = node;
    this.#events = events;
    this.#protocol = protocol;
    const accept = (socket: Socket): void => this.#accept(socket);
    this.server =
      protocol.tls === undefined
        ? createServer({ noDelay: true }, accept)
        : tls.createServer({ ...protocol.tls, noDelay: true }, accept);
  }

  call(call: Call, isHeartbeat: boolean): Promise<RpcResponse | undefined> {
    if (this.#isOver) return Promise.resolve(undefined);
    return new Promise((resolve) => {
      const { socket, translator } = (this.#outgoing ??= this.#dial());
      const id = ++this.#calls;
      const bytes = translator.writeCall(id, call, isHeartbeat);
      if (bytes === undefined) resolve(undefined);
      else {
        this.#open.set(id, resolve);
        socket.write(bytes);
      }
    });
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
    const address = parseAddress(node);
    // Do not verify the node's certificate. The lab tests only its Raft behaviour.
    const tlsOptions = { ...address, ...this.#protocol.tls, rejectUnauthorized: false };
    const socket =
      this.#protocol.tls === undefined
        ? connect({ ...address, noDelay: true })
        : tls.connect(tlsOptions).setNoDelay();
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
    this.#incoming.add(socket);
    socket.once('close', () => this.#incoming.delete(socket));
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
    });
  }

  /**
   * Passes the socket's data to `take`. If `take` throws, reports the data as invalid and closes the
   * connection.
   */
  #read(socket: Socket, take: (data: Buffer) => void): void {
    // Ignore socket errors. They are expected, because a node that exits resets its connections.
    socket.on('error', () => undefined);
    socket.on('data', (data) => {
      try {
        take(data);
      } catch (error) {
        this.#events.onBadLine(this.#name, messageOf(error), error);
        socket.destroy();
      }
    });
  }
}
