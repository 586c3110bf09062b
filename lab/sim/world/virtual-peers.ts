/** The fake peers of a single simulated node. A subclass models the node's own end of each connection. */
import type { PeerEvents, PeerSimulator } from '../../adapters/peers/peer-simulator.ts';
import type { NodeId } from '../../formats/history/history.ts';
import type { Call, RpcResponse } from '../../formats/history/rpc.ts';
import { nsPerMs, type VirtualTime } from './virtual-time.ts';

/** A local network's delay. It is constant, so that messages keep their order. */
const delayMs = 0.2;

export interface PeerConnection<NodeEnd> {
  readonly peer: NodeId;
  /** The peer's calls that wait for a response, by ID. */
  readonly pending: Map<number, (response: RpcResponse | undefined) => void>;
  readonly nodeEnd: NodeEnd;
}

export abstract class VirtualPeers<NodeEnd> implements PeerSimulator {
  protected readonly time: VirtualTime;
  protected readonly events: PeerEvents;
  protected readonly connections = new Map<NodeId, PeerConnection<NodeEnd>>();
  protected isDisposed = false;
  #lastId = 0;

  constructor(time: VirtualTime, events: PeerEvents) {
    this.time = time;
    this.events = events;
  }

  call(from: NodeId, call: Call): Promise<RpcResponse | undefined> {
    return new Promise((resolve) => {
      const [connection, id] = [this.connectionOf(from), ++this.#lastId];
      connection.pending.set(id, resolve);
      this.sendToNode(connection, { ...call, id, from });
    });
  }

  /** Closes the connection of a fake peer. Its pending calls resolve without a response. */
  hangUp(peer: NodeId): void {
    const connection = this.connectionOf(peer);
    for (const id of connection.pending.keys()) this.endCall(connection, id);
    this.closeNodeEnd(connection);
  }

  hangUpAll(): void {
    for (const peer of [...this.connections.keys()]) this.hangUp(peer);
  }

  [Symbol.asyncDispose](): Promise<void> {
    this.isDisposed = true;
    this.hangUpAll();
    return Promise.resolve();
  }

  protected abstract openNodeEnd(): NodeEnd;
  protected abstract closeNodeEnd(connection: PeerConnection<NodeEnd>): void;
  protected abstract sendToNode(
    connection: PeerConnection<NodeEnd>,
    request: Call & { readonly id: number },
  ): void;

  protected connectionOf(peer: NodeId): PeerConnection<NodeEnd> {
    const connection = this.connections.get(peer) ?? {
      peer,
      pending: new Map(),
      nodeEnd: this.openNodeEnd(),
    };
    this.connections.set(peer, connection);
    return connection;
  }

  protected endCall({ pending }: PeerConnection<NodeEnd>, id: number, response?: RpcResponse): void {
    pending.get(id)?.(response);
    pending.delete(id);
    this.time.settled();
  }

  /** Calls `arrive` when a line has crossed the network. */
  protected transmit(arrive: () => void): void {
    this.time.after(delayMs * nsPerMs, arrive);
  }
}
