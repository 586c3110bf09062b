import { connect } from 'node:net';
import type { Flow } from '../../links.ts';
import { LineSplitter } from '../../../adapters/protocols/line-splitter.ts';
import { parseAddress } from '../../../support/address.ts';
import type { Outlet } from '../toxic-stage.ts';
import type { MessageFault } from './message-fault.ts';
import type { CapturedConnection } from './message-capture.ts';

/** How long to wait for the response to a request that a fault has duplicated. */
const responseTimeoutMs = 5_000;

export interface InterceptorOptions {
  readonly connection: CapturedConnection;
  readonly side: 'request' | 'response';
  readonly next: Outlet;
  /** Whether the toxic that comes after this interceptor is currently dropping all bytes. */
  readonly isLost: () => boolean;
  /** Adjusts the count of buffered bytes. The argument is negative when bytes are released. */
  readonly addBuffered: (bytes: number) => void;
}

/**
 * The base class for capturing the messages in one direction of a connection. It can also drop or hold a
 * message. All later bytes in that direction are then dropped or held too.
 */
export abstract class Interceptor implements Outlet {
  protected readonly options: InterceptorOptions;
  /** The sender and the receiver of this direction. */
  protected readonly flow: Flow;
  #next: Outlet;
  #isBroken = false;

  constructor(options: InterceptorOptions) {
    const { from, to } = options.connection;
    this.options = options;
    this.flow = options.side === 'request' ? { from, to } : { from: to, to: from };
    this.#next = options.next;
  }

  abstract write(bytes: Buffer): void;

  end(): void {
    if (!this.#isBroken) this.#next.end();
  }

  /**
   * Applies the fault to all further bytes. A `lose` fault drops the bytes and closes the connection. A
   * `hold` fault buffers the bytes until the fault is lifted.
   */
  inject(fault: MessageFault): void {
    if (fault.how === 'lose') {
      this.end();
      this.#isBroken = true;
      return;
    }
    const held = new HeldOutlet(this.#next, this.options.addBuffered);
    this.#next = held;
    fault.onLifted(() => held.release());
  }

  protected forward(bytes: Buffer): void {
    if (bytes.length === 0) return;
    const { connection, side, isLost } = this.options;
    connection.capture(side, bytes, this.#isBroken || isLost());
    if (!this.#isBroken) this.#next.write(bytes);
  }

  /**
   * Sends a request again on a new connection, like a long-delayed duplicate. The response is captured but
   * not delivered to any node.
   */
  protected sendAgain(request: Buffer, address = this.options.connection.upstream): void {
    const socket = connect({ ...parseAddress(address), noDelay: true });
    const limit = setTimeout(() => socket.destroy(), responseTimeoutMs);
    // Ignore connection errors, because the receiving node may be down by now.
    socket.on('error', () => undefined).once('close', () => clearTimeout(limit));
    // All duplicates of a connection share one parser, so their lines must not interleave. Only the protocol
    // of docs/reference/rpc.md has such a parser.
    const lines = new LineSplitter();
    socket.on('data', (bytes: Buffer) => {
      for (const line of lines.push(bytes)) this.options.connection.capture('repeat-response', line, true);
    });
    socket.write(request);
  }
}

/**
 * Buffers all bytes until `release` is called. It then forwards them, and passes later bytes straight
 * through.
 */
class HeldOutlet implements Outlet {
  readonly #next: Outlet;
  readonly #addBuffered: (bytes: number) => void;
  #buffered: Buffer[] | undefined = [];
  #hasEnded = false;

  constructor(next: Outlet, addBuffered: (bytes: number) => void) {
    this.#next = next;
    this.#addBuffered = addBuffered;
  }

  write(bytes: Buffer): void {
    if (this.#buffered === undefined) {
      this.#next.write(bytes);
      return;
    }
    this.#buffered.push(bytes);
    this.#addBuffered(bytes.length);
  }

  end(): void {
    this.#hasEnded = true;
    if (this.#buffered === undefined) this.#next.end();
  }

  release(): void {
    const buffered = this.#buffered ?? [];
    this.#buffered = undefined;
    for (const bytes of buffered) {
      this.#addBuffered(-bytes.length);
      this.#next.write(bytes);
    }
    if (this.#hasEnded) this.#next.end();
  }
}
