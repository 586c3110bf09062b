/**
 * Fake peers for a single simulated node. They exchange the JSON messages of the peer protocol with the node,
 * in virtual time.
 */
import { RpcCodec } from '@raft-lab/node/transport/rpc/codec.ts';
import type { Message } from '@raft-lab/node/core/messages.ts';
import type { PeerEvents, PeerSimulator } from '../../adapters/peers/peer-simulator.ts';
import { readRpcLine, type RpcResponse, type Call } from '../../formats/history/rpc.ts';
import { messageOf } from '../../support/lab-error.ts';
import type { NodeId } from '../../formats/history/history.ts';
import type { Receiver } from './peer-network.ts';
import { nsPerMs, type VirtualTime } from './virtual-time.ts';

const delayMs = 0.2;

interface Connection {
  readonly codec: RpcCodec;
  /** Pending requests from the fake peer, by request id. */
  readonly open: Map<number, (response: RpcResponse | undefined) => void>;
}

export class SimPeers implements PeerSimulator {
  readonly #time: VirtualTime;
  readonly #id: NodeId;
  readonly #node: Receiver;
  readonly #events: PeerEvents;
  readonly #connections = new Map<NodeId, Connection>();
  #calls = 0;
  #isDisposed = false;

  constructor(time: VirtualTime, id: NodeId, node: Receiver, events: PeerEvents) {
    this.#time = time;
    this.#id = id;
    this.#node = node;
    this.#events = events;
  }

  call(from: NodeId, call: Call): Promise<RpcResponse | undefined> {
    return new Promise((resolve) => {
      const connection = this.#connectionOf(from);
      const id = ++this.#calls;
      connection.open.set(id, resolve);
      this.#arrive(from, connection, { ...call, id, from });
    });
  }

  /** Accepts a message that the node sends to a fake peer. */
  take(to: NodeId, message: Message): boolean {
    if (this.#isDisposed) return false;
    const connection = this.#connectionOf(to);
    for (const line of connection.codec.outgoing(message)) {
      // Serialize the message, so that it goes through the same parser as a message from a real process.
      const text = JSON.stringify(line);
      this.#time.after(delayMs * nsPerMs, () => this.#receiveFromNode(to, connection, text));
    }
    return true;
  }

  /** Closes the connection to a fake peer. Its pending requests resolve without a response. */
  hangUp(peer: NodeId): void {
    const connection = this.#connections.get(peer);
    this.#connections.delete(peer);
    for (const resolve of connection?.open.values() ?? []) resolve(undefined);
    this.#time.settled();
  }

  hangUpAll(): void {
    for (const peer of [...this.#connections.keys()]) this.hangUp(peer);
  }

  [Symbol.asyncDispose](): Promise<void> {
    this.#isDisposed = true;
    this.hangUpAll();
    return Promise.resolve();
  }

  #connectionOf(peer: NodeId): Connection {
    const found = this.#connections.get(peer) ?? { codec: new RpcCodec(this.#id), open: new Map() };
    this.#connections.set(peer, found);
    return found;
  }

  /**
   * Delivers a message from a fake peer to the node after the network delay, unless the connection has closed
   * by then.
   */
  #arrive(from: NodeId, connection: Connection, line: object): void {
    this.#time.after(delayMs * nsPerMs, () => {
      if (this.#connections.get(from) !== connection || !this.#node.isUp) return;
      for (const message of connection.codec.incoming(line)) this.#node.receive(from, message);
    });
  }

  #receiveFromNode(to: NodeId, connection: Connection, text: string): void {
    if (this.#isDisposed || this.#connections.get(to) !== connection) return;
    this.#time.settled();
    try {
      const line = readRpcLine(text);
      if (line.kind === 'answer') {
        connection.open.get(line.re)?.(line.answer);
        connection.open.delete(line.re);
      } else if (line.kind === 'call') {
        this.#events.onCall(to, line.call, (response) =>
          this.#arrive(to, connection, { re: line.id, ...response }),
        );
      }
    } catch (error) {
      this.#events.onBadLine(to, messageOf(error));
    }
  }
}
