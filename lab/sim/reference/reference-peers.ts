/** Fake peers for the reference node. Its messages pass through the codec that it uses on a real connection. */
import { RpcCodec } from '@raft-lab/node/transport/rpc/codec.ts';
import type { Message } from '@raft-lab/node/core/messages.ts';
import type { PeerEvents } from '../../adapters/peers/peer-simulator.ts';
import { readRpcLine } from '../../formats/history/rpc.ts';
import { messageOf } from '../../support/lab-error.ts';
import type { NodeId } from '../../formats/history/history.ts';
import type { Receiver } from './peer-network.ts';
import { VirtualPeers, type PeerConnection } from '../world/virtual-peers.ts';
import type { VirtualTime } from '../world/virtual-time.ts';

type Connection = PeerConnection<RpcCodec>;

export class ReferencePeers extends VirtualPeers<RpcCodec> {
  readonly #id: NodeId;
  readonly #node: Receiver;

  constructor(time: VirtualTime, id: NodeId, node: Receiver, events: PeerEvents) {
    super(time, events);
    this.#id = id;
    this.#node = node;
  }

  /** Accepts a message that the node sends to a fake peer. */
  take(to: NodeId, message: Message): boolean {
    if (this.isDisposed) return false;
    const connection = this.connectionOf(to);
    for (const line of connection.nodeEnd.outgoing(message)) {
      // Serialize the message, so that it goes through the same parser as a message from a real process.
      const text = JSON.stringify(line);
      this.transmit(() => this.#receiveFromNode(connection, text));
    }
    return true;
  }

  protected openNodeEnd(): RpcCodec {
    return new RpcCodec(this.#id);
  }

  /** The lines in flight are lost, and the next line opens a new connection. */
  protected closeNodeEnd({ peer }: Connection): void {
    this.connections.delete(peer);
    this.time.settled();
  }

  protected sendToNode(connection: Connection, line: object): void {
    const { peer, nodeEnd } = connection;
    this.transmit(() => {
      if (this.connections.get(peer) !== connection || !this.#node.isUp) return;
      for (const message of nodeEnd.incoming(line)) this.#node.receive(peer, message);
    });
  }

  #receiveFromNode(connection: Connection, text: string): void {
    const { peer } = connection;
    if (this.isDisposed || this.connections.get(peer) !== connection) return;
    this.time.settled();
    try {
      const line = readRpcLine(text);
      if (line.kind === 'answer') this.endCall(connection, line.re, line.answer);
      else if (line.kind === 'call')
        this.events.onCall(peer, line.call, (response) =>
          this.sendToNode(connection, { re: line.id, ...response }),
        );
    } catch (error) {
      this.events.onBadLine(peer, messageOf(error));
    }
  }
}
