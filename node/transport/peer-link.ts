/**
 * The outgoing connection to one peer. A faulty link can drop bytes without closing, so this node sends
 * pings, and replaces the connection if no pong arrives.
 */
import type { Socket } from 'node:net';
import type { NodeId } from '../core/ids.ts';
import type { Message } from '../core/messages.ts';
import { Dialler, maxWaitingBytes } from './dialler.ts';
import { FrameReader, FrameWriter } from './frames.ts';
import { decodeParcel, encodeMessages, encodeParcel, type Parcel, proofOf } from './parcels.ts';
import type { Address, TransportOptions } from './transport.ts';

/** The ping interval and the pong timeout, in units of `beatMs`. */
const pingBeats = 3;
const stallBeats = 20;

export class PeerLink {
  readonly #options: TransportOptions;
  readonly #peer: NodeId;
  readonly #dialler: Dialler;
  #writer = new FrameWriter();
  #reader = new FrameReader();
  #beatsSincePing = 0;
  #beatsSincePong = 0;
  #connections = 0;

  constructor(options: TransportOptions, peer: NodeId, address: Address) {
    this.#options = options;
    this.#peer = peer;
    this.#dialler = new Dialler(address, {
      onOpen: (socket) => this.#greet(socket),
      onData: (chunk) => {
        for (const content of this.#reader.push(chunk)) {
          if (decodeParcel(content).kind === 'pong') this.#beatsSincePong = 0;
        }
      },
    });
  }

  /** Returns false if there is no connection or its send buffer is full. */
  send(messages: readonly Message[]): boolean {
    const { socket } = this.#dialler;
    if (socket === null || socket.writableLength > maxWaitingBytes) return false;
    for (const parcel of encodeMessages(messages)) socket.write(this.#writer.frame(parcel));
    return true;
  }

  /** Advances the ping, pong and redial timers. Called every `beatMs`. */
  beat(): void {
    const { socket } = this.#dialler;
    if (socket === null) {
      this.#dialler.beat();
      return;
    }
    this.#beatsSincePong += 1;
    this.#beatsSincePing += 1;
    if (this.#beatsSincePong >= stallBeats) this.#dialler.replace();
    else if (this.#beatsSincePing >= pingBeats) {
      this.#beatsSincePing = 0;
      this.#write(socket, { kind: 'ping' });
    }
  }

  close(): void {
    this.#dialler.close();
  }

  #greet(socket: Socket): void {
    this.#writer = new FrameWriter();
    this.#reader = new FrameReader();
    this.#beatsSincePing = 0;
    this.#beatsSincePong = 0;
    this.#connections += 1;
    const { id: from, incarnation, token } = this.#options;
    const greeting = { from, incarnation, connection: this.#connections, to: this.#peer };
    this.#write(socket, { kind: 'greeting', greeting, proof: proofOf(token, greeting) });
    this.#write(socket, { kind: 'ping' });
  }

  #write(socket: Socket, parcel: Exclude<Parcel, { kind: 'messages' }>): void {
    socket.write(this.#writer.frame(encodeParcel(parcel)));
  }
}
