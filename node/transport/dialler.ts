/** Maintains a connection to one address, and redials whenever it is lost. */
import { connect, type Socket } from 'node:net';
import { MalformedBytes } from '../encoding/bytes.ts';
import type { Address } from './transport.ts';

/**
 * Length of a beat, the timer tick in which the transport counts its timeouts. Unlike a clock, the beat count
 * does not advance while the process is stalled.
 */
export const beatMs = 50;
const connectBeats = 10;
const redialBeats = 4;
/**
 * Maximum size of a peer's send buffer. Beyond it messages are dropped, and Raft retransmits what is needed.
 */
export const maxWaitingBytes = 2 ** 24;

export interface DiallerEvents {
  onOpen(socket: Socket): void;
  /** Throwing `MalformedBytes` signals a corrupt stream, and replaces the connection. */
  onData(chunk: Buffer): void;
  /** Called when an established connection closes. */
  onEnd?(): void;
}

export class Dialler {
  readonly #address: Address;
  readonly #events: DiallerEvents;
  #socket: Socket | null = null;
  #isOpen = false;
  /**
   * Whether the peer has sent data on this connection. If it has, the peer is redialled without delay when
   * the connection closes.
   */
  #isAlive = false;
  /**
   * A timer in units of `beatMs`. Without a socket, it counts down to the next dial. While connecting, it
   * counts up toward the connect timeout.
   */
  #beats = 0;
  #closed = false;

  constructor(address: Address, events: DiallerEvents) {
    this.#address = address;
    this.#events = events;
  }

  /** The socket, or null unless it is connected. */
  get socket(): Socket | null {
    return this.#isOpen ? this.#socket : null;
  }

  /** Advances the redial and connect timers. Called every `beatMs`. */
  beat(): void {
    if (this.#socket === null) {
      this.#beats -= 1;
      if (this.#beats <= 0) this.#dial();
    } else if (!this.#isOpen) {
      this.#beats += 1;
      if (this.#beats >= connectBeats) this.replace();
    }
  }

  /** Closes the connection. The next `beat` call dials a new one. */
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
    socket.on('data', (chunk: Buffer) => {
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
