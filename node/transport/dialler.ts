/** A connection to one address, dialled again for as long as the node runs. */
import { connect, type Socket } from 'node:net';
import { MalformedBytes } from '../encoding/bytes.ts';
import type { Address } from './transport.ts';

/**
 * Durations in beats of the transport. Beats, unlike a clock, do not run on while this process stands still.
 */
export const beatMs = 50;
const connectBeats = 10;
const redialBeats = 4;
/** Bytes that may wait for a peer; beyond them messages are dropped, and Raft sends again those that matter. */
export const maxWaitingBytes = 2 ** 24;

export interface DiallerEvents {
  onOpen(socket: Socket): void;
  /** If it throws `MalformedBytes`, bytes were lost on the way, and the connection is replaced. */
  onData(chunk: Buffer): void;
  /** An open connection ended. */
  onEnd?(): void;
}

export class Dialler {
  readonly #address: Address;
  readonly #events: DiallerEvents;
  #socket: Socket | null = null;
  #isOpen = false;
  /** The other side has sent something on this connection, so that a new one may be tried at once when it ends. */
  #isAlive = false;
  /** Until the next dial, or since the last one. */
  #beats = 0;
  #closed = false;

  constructor(address: Address, events: DiallerEvents) {
    this.#address = address;
    this.#events = events;
  }

  /** The connection, while it is open. */
  get socket(): Socket | null {
    return this.#isOpen ? this.#socket : null;
  }

  /** One beat went by. */
  beat(): void {
    if (this.#socket === null) {
      this.#beats -= 1;
      if (this.#beats <= 0) this.#dial();
    } else if (!this.#isOpen) {
      this.#beats += 1;
      if (this.#beats >= connectBeats) this.replace();
    }
  }

  /** Gives the connection up. The next beat dials another. */
  replace(): void {
    if (this.#socket !== null) this.#drop(this.#socket, 0);
  }

  close(): void {
    this.#closed = true;
    this.#socket?.destroy();
  }

  #dial(): void {
    const socket = connect({ ...this.#address, noDelay: true });
    this.#socket = socket;
    this.#beats = 0;
    this.#isAlive = false;
    socket.once('connect', () => {
      if (this.#closed || this.#socket !== socket) return;
      this.#isOpen = true;
      this.#events.onOpen(socket);
    });
    socket.on('data', (chunk) => {
      if (this.#socket !== socket) return;
      this.#isAlive = true;
      try {
        this.#events.onData(chunk);
      } catch (error) {
        if (!(error instanceof MalformedBytes)) throw error;
        this.replace();
      }
    });
    socket.once('error', () => this.#drop(socket, redialBeats));
    socket.once('close', () => this.#drop(socket, redialBeats));
  }

  #drop(socket: Socket, redialIn: number): void {
    socket.destroy();
    if (this.#socket !== socket) return;
    const wasOpen = this.#isOpen;
    this.#socket = null;
    this.#isOpen = false;
    this.#beats = this.#isAlive ? 0 : redialIn;
    if (wasOpen) this.#events.onEnd?.();
  }
}
