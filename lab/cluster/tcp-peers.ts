/** Peers over TCP, for a node that is a process or a container. */
import { connect, createServer, type Server, type Socket } from 'node:net';
import * as tls from 'node:tls';
import { messageOf } from '../support/lab-error.ts';
import { parseAddress } from './proxy/address.ts';
import type { NodeId } from '../formats/history/history.ts';
import { openEach, type PeerAddresses, type PeerEvents, type PlayedPeer } from './played-peers.ts';
import type { Answer, Call } from '../formats/history/rpc.ts';
import { rpcLines } from './protocols/rpc-lines.ts';
import type { Wire, WireConnection } from './protocols/wire.ts';

/** Resolves when the lab listens in the place of every peer. */
export function openTcpPeers(addresses: PeerAddresses, events: PeerEvents, wire: Wire = rpcLines) {
  return openEach(addresses.peers, (name) => new TcpPeer(name, addresses, events, wire));
}

class TcpPeer implements PlayedPeer {
  readonly server: Server;
  readonly #name: NodeId;
  readonly #node: PeerAddresses;
  readonly #events: PeerEvents;
  readonly #wire: Wire;
  readonly #incoming = new Set<Socket>();
  /** The connection on which this peer calls the node, while there is one. */
  #outgoing: { readonly socket: Socket; readonly translator: WireConnection } | undefined;
  #calls = 0;
  #isOver = false;
  readonly #open = new Map<number, (answer: Answer | undefined) => void>();

  constructor(name: NodeId, node: PeerAddresses, events: PeerEvents, wire: Wire) {
    this.#name = name;
    this.#node = node;
    this.#events = events;
    this.#wire = wire;
    const accept = (socket: Socket): void => this.#accept(socket);
    this.server =
      wire.tls === undefined
        ? createServer({ noDelay: true }, accept)
        : tls.createServer({ ...wire.tls, noDelay: true }, accept);
  }

  call(call: Call, isHeartbeat: boolean): Promise<Answer | undefined> {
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

  #dial(): { readonly socket: Socket; readonly translator: WireConnection } {
    const { node, name } = this.#node;
    const address = parseAddress(node);
    // The lab tests the node's conduct, and not its certificate.
    const tlsOptions = { ...address, ...this.#wire.tls, rejectUnauthorized: false };
    const socket =
      this.#wire.tls === undefined
        ? connect({ ...address, noDelay: true })
        : tls.connect(tlsOptions).setNoDelay();
    const translator = this.#wire.open({ from: this.#name, to: name });
    this.#read(socket, (data) => {
      for (const { re, answer } of translator.readAnswers(data)) {
        this.#open.get(re)?.(answer);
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
    const translator = this.#wire.open({ from: this.#node.name, to: this.#name });
    const lose = (): void => {
      if (this.#wire.answersInOrder) socket.destroy();
    };
    this.#read(socket, (data) => {
      for (const { id, call } of translator.readCalls(data)) {
        let isAnswered = false;
        const answer = (reply: Answer): void => {
          if (isAnswered || socket.destroyed) return;
          isAnswered = true;
          socket.write(translator.writeAnswer(id, reply));
        };
        this.#events.onCall(this.#name, call, answer, lose);
      }
    });
  }

  /** Bytes at which `take` throws are told of, and end the connection. */
  #read(socket: Socket, take: (data: Buffer) => void): void {
    // A node that ends resets its connections.
    socket.on('error', () => undefined);
    socket.on('data', (data) => {
      try {
        take(data);
      } catch (error) {
        this.#events.onBadLine(this.#name, messageOf(error));
        socket.destroy();
      }
    });
  }
}
