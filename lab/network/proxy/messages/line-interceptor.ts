import { readRpcLine, type Call } from '../../../formats/history/rpc.ts';
import { brace, lineBytesMax, LineSplitter, newline } from '../../../adapters/protocols/line-splitter.ts';
import { faultOn } from './message-fault.ts';
import { Interceptor } from './interceptor.ts';

/**
 * Intercepts one direction of a connection that uses the protocol of `docs/reference/rpc.md`, with one message per
 * line. Normally it captures all bytes and forwards them at once. While message faults are active, it waits
 * for whole lines, so that it can drop, hold or duplicate a single message.
 */
export class LineInterceptor extends Interceptor {
  readonly #lines = new LineSplitter();
  /**
   * Whether the connection uses a protocol other than `docs/reference/rpc.md`. Undefined until the first byte arrives.
   */
  #isForeign: boolean | undefined;
  /** Whether a message has been forwarded only in part. Faults do not apply to the rest of that message. */
  #isInsideLine = false;

  write(bytes: Buffer): void {
    if (this.#isForeign === true) {
      this.options.next.write(bytes);
      return;
    }
    this.#isForeign ??= bytes[0] !== brace;
    const { faults } = this.options.connection;
    if (faults.size === 0 || this.#isForeign) {
      if (this.#lines.partialBytes > 0) this.forward(this.#lines.takePartial());
      this.forward(bytes);
      return;
    }
    const begins = this.#isInsideLine ? bytes.indexOf(newline) + 1 || bytes.length : 0;
    this.forward(bytes.subarray(0, begins));
    for (const line of this.#lines.push(bytes.subarray(begins))) this.#pass(line);
    // Stop buffering a line that exceeds the length limit of docs/reference/rpc.md.
    if (this.#lines.partialBytes > lineBytesMax) this.forward(this.#lines.takePartial());
  }

  override end(): void {
    this.forward(this.#lines.takePartial());
    super.end();
  }

  protected override forward(bytes: Buffer): void {
    if (bytes.length > 0) this.#isInsideLine = bytes.at(-1) !== newline;
    super.forward(bytes);
  }

  #pass(line: Buffer): void {
    const { connection, side, next, isLost } = this.options;
    const call = this.#callOf(line);
    const fault = call && faultOn(connection.faults, this.flow, call, side === 'response');
    if (fault === undefined || fault.how === 'repeat') {
      this.forward(line);
      fault?.onLifted(() => this.sendAgain(line));
    } else if (side === 'request') {
      this.inject(fault);
      this.forward(line);
    } else {
      // Drop or hold only this response. Later responses may overtake it, because each response carries the
      // ID of its RPC.
      connection.capture(side, line, fault.how === 'lose' || isLost());
      if (fault.how === 'hold') fault.onLifted(() => next.write(line));
    }
  }

  /**
   * Parses one line of the peer protocol. For a request, returns that RPC. For a response, returns the RPC
   * that it responds to. Returns undefined for any other line. Also returns undefined if the response belongs
   * to an RPC from before the fault, because RPCs are tracked only while a fault is active.
   */
  #callOf(line: Buffer): Call | undefined {
    const { openCalls } = this.options.connection;
    try {
      const message = readRpcLine(line.toString('utf8'));
      if (message.kind === 'answer') {
        const call = openCalls.get(message.re);
        openCalls.delete(message.re);
        return call;
      }
      if (message.kind === 'own-call') return undefined;
      openCalls.set(message.id, message.call);
      return message.call;
    } catch {
      return undefined;
    }
  }
}
