import { connect } from 'node:net';
import type { Flow } from '../../network/links.ts';
import { parseAddress } from '../address.ts';
import type { Outlet } from '../toxic-stage.ts';
import type { MessageFault } from './message-fault.ts';
import type { HeardConnection } from './wiretap.ts';

/** A node that has not answered a repeated request by then will not. */
const answerWithinMs = 5_000;

export interface EarOptions {
  readonly connection: HeardConnection;
  readonly side: 'request' | 'answer';
  readonly next: Outlet;
  /** Whether a toxic further on loses all bytes now. */
  readonly isLost: () => boolean;
  /** Counts bytes that are kept back, and with a negative number those that no longer are. */
  readonly keep: (bytes: number) => void;
}

/** One direction of a connection on which a message is lost, or held, together with all that follow it. */
export abstract class StrikingEar implements Outlet {
  protected readonly options: EarOptions;
  /** The sender and the receiver of this direction. */
  protected readonly flow: Flow;
  #next: Outlet;
  #isBroken = false;

  constructor(options: EarOptions) {
    const { from, to } = options.connection;
    this.options = options;
    this.flow = options.side === 'request' ? { from, to } : { from: to, to: from };
    this.#next = options.next;
  }

  abstract write(bytes: Buffer): void;

  end(): void {
    if (!this.#isBroken) this.#next.end();
  }

  /** From now on nothing arrives, or only when the step is over. */
  strike(fault: MessageFault): void {
    if (fault.how === 'lose') {
      this.end();
      this.#isBroken = true;
      return;
    }
    const held = new HeldOutlet(this.#next, this.options.keep);
    this.#next = held;
    fault.whenOver(() => held.release());
  }

  protected handOn(bytes: Buffer): void {
    if (bytes.length === 0) return;
    const { connection, side, isLost } = this.options;
    connection.hear(side, bytes, this.#isBroken || isLost());
    if (!this.#isBroken) this.#next.write(bytes);
  }

  /**
   * Sends a request once more, on a connection of its own, as one arrives that was on its way for long. The
   * answer reaches no node, and is heard all the same.
   */
  protected sendAgain(request: Buffer, address = this.options.connection.upstream): void {
    const socket = connect({ ...parseAddress(address), noDelay: true });
    const limit = setTimeout(() => socket.destroy(), answerWithinMs);
    // The node may be down by now.
    socket.on('error', () => undefined).once('close', () => clearTimeout(limit));
    socket.on('data', (bytes) => this.options.connection.hear('answer again', bytes, true));
    socket.write(request);
  }
}

/** Keeps all bytes until it is released, and then lets everything through. */
class HeldOutlet implements Outlet {
  readonly #next: Outlet;
  readonly #keep: (bytes: number) => void;
  #kept: Buffer[] | undefined = [];
  #hasEnded = false;

  constructor(next: Outlet, keep: (bytes: number) => void) {
    this.#next = next;
    this.#keep = keep;
  }

  write(bytes: Buffer): void {
    if (this.#kept === undefined) {
      this.#next.write(bytes);
      return;
    }
    this.#kept.push(bytes);
    this.#keep(bytes.length);
  }

  end(): void {
    this.#hasEnded = true;
    if (this.#kept === undefined) this.#next.end();
  }

  release(): void {
    const kept = this.#kept ?? [];
    this.#kept = undefined;
    for (const bytes of kept) {
      this.#keep(-bytes.length);
      this.#next.write(bytes);
    }
    if (this.#hasEnded) this.#next.end();
  }
}
