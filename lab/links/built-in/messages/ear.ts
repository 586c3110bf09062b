import { readRpcLine, type Call } from '../../../history/rpc.ts';
import type { Outlet } from '../stage.ts';
import { HeldOutlet } from './held-outlet.ts';
import { brace, lineBytesMax, LineSplitter, newline } from '../../../wires/line-splitter.ts';
import type { HeardConnection } from './wiretap.ts';
import { faultOn } from './message-fault.ts';
import { sendAgain } from './send-again.ts';

export interface EarOptions {
  readonly connection: HeardConnection;
  readonly side: 'request' | 'answer';
  readonly next: Outlet;
  /** Whether a toxic further on loses all bytes now. */
  readonly isLost: () => boolean;
  /** Counts bytes that are kept back, and with a negative number those that no longer are. */
  readonly keep: (bytes: number) => void;
}

/**
 * One direction of a connection between two nodes. It records all bytes and hands them on at once. While
 * faults on messages are in force it hands on whole lines, and loses, holds or repeats single ones.
 */
export class Ear implements Outlet {
  readonly #options: EarOptions;
  readonly #lines = new LineSplitter();
  #next: Outlet;
  /** Undefined until the first byte tells. */
  #isForeign: boolean | undefined;
  /** The end of a line that had begun before the faults is still to come. */
  #isInsideLine = false;
  /** A request was lost, and its connection with it. */
  #isBroken = false;

  constructor(options: EarOptions) {
    this.#options = options;
    this.#next = options.next;
  }

  write(bytes: Buffer): void {
    if (this.#isForeign === true) {
      this.#next.write(bytes);
      return;
    }
    this.#isForeign ??= bytes[0] !== brace;
    const { faults } = this.#options.connection;
    if (faults.size === 0 || this.#isForeign) {
      if (this.#lines.begunBytes > 0) this.#handOn(this.#lines.takeBegun());
      this.#handOn(bytes);
      return;
    }
    const begins = this.#isInsideLine ? bytes.indexOf(newline) + 1 || bytes.length : 0;
    this.#handOn(bytes.subarray(0, begins));
    for (const line of this.#lines.push(bytes.subarray(begins))) this.#pass(line);
    // This is no line of docs/rpc.md, and need not wait.
    if (this.#lines.begunBytes > lineBytesMax) this.#handOn(this.#lines.takeBegun());
  }

  end(): void {
    if (this.#isBroken) return;
    this.#handOn(this.#lines.takeBegun());
    this.#next.end();
  }

  #pass(line: Buffer): void {
    const { connection, side, keep } = this.#options;
    const call = this.#callOf(line);
    const { from, to, faults } = connection;
    const flow = side === 'request' ? { from, to } : { from: to, to: from };
    const fault = call && faultOn(faults, flow, call, side === 'answer');
    if (fault === undefined || fault.how === 'repeat') {
      this.#handOn(line);
      fault?.whenOver(() => sendAgain(connection, line));
    } else if (fault.how === 'lose') {
      this.#hear(line, true);
      if (side === 'answer') return;
      this.#next.end();
      this.#isBroken = true;
    } else if (side === 'answer') {
      this.#hear(line, false);
      fault.whenOver(() => this.#next.write(line));
    } else {
      const held = new HeldOutlet(this.#next, keep);
      this.#next = held;
      this.#handOn(line);
      fault.whenOver(() => held.release());
    }
  }

  /** The call that a line is, or answers; undefined for anything else, and for answers to calls from before the faults. */
  #callOf(line: Buffer): Call | undefined {
    const { asked } = this.#options.connection;
    try {
      const read = readRpcLine(line.toString('utf8'));
      if (read.kind === 'answer') {
        const call = asked.get(read.re);
        asked.delete(read.re);
        return call;
      }
      if (read.kind === 'own-call') return undefined;
      asked.set(read.id, read.call);
      return read.call;
    } catch {
      return undefined;
    }
  }

  #handOn(bytes: Buffer): void {
    if (bytes.length === 0) return;
    this.#hear(bytes, false);
    this.#isInsideLine = bytes.at(-1) !== newline;
    if (!this.#isBroken) this.#next.write(bytes);
  }

  #hear(bytes: Buffer, isStruck: boolean): void {
    const { connection, side, isLost } = this.#options;
    connection.hear(side, bytes, isStruck || this.#isBroken || isLost());
  }
}
