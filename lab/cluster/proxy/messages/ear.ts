import { readRpcLine, type Call } from '../../../formats/history/rpc.ts';
import { brace, lineBytesMax, LineSplitter, newline } from '../../protocols/line-splitter.ts';
import { faultOn } from './message-fault.ts';
import { StrikingEar } from './striking-ear.ts';

/**
 * One direction of a connection between two nodes. It records all bytes and hands them on at once. While
 * faults on messages are in force it hands on whole lines, and loses, holds or repeats single ones.
 */
export class Ear extends StrikingEar {
  readonly #lines = new LineSplitter();
  /** Undefined until the first byte tells. */
  #isForeign: boolean | undefined;
  /** The end of a line that had begun before the faults is still to come. */
  #isInsideLine = false;

  write(bytes: Buffer): void {
    if (this.#isForeign === true) {
      this.options.next.write(bytes);
      return;
    }
    this.#isForeign ??= bytes[0] !== brace;
    const { faults } = this.options.connection;
    if (faults.size === 0 || this.#isForeign) {
      if (this.#lines.begunBytes > 0) this.handOn(this.#lines.takeBegun());
      this.handOn(bytes);
      return;
    }
    const begins = this.#isInsideLine ? bytes.indexOf(newline) + 1 || bytes.length : 0;
    this.handOn(bytes.subarray(0, begins));
    for (const line of this.#lines.push(bytes.subarray(begins))) this.#pass(line);
    // This is no line of docs/rpc.md, and need not wait.
    if (this.#lines.begunBytes > lineBytesMax) this.handOn(this.#lines.takeBegun());
  }

  override end(): void {
    this.handOn(this.#lines.takeBegun());
    super.end();
  }

  protected override handOn(bytes: Buffer): void {
    if (bytes.length > 0) this.#isInsideLine = bytes.at(-1) !== newline;
    super.handOn(bytes);
  }

  #pass(line: Buffer): void {
    const { connection, side, next, isLost } = this.options;
    const call = this.#callOf(line);
    const fault = call && faultOn(connection.faults, this.flow, call, side === 'answer');
    if (fault === undefined || fault.how === 'repeat') {
      this.handOn(line);
      fault?.whenOver(() => this.sendAgain(line));
    } else if (side === 'request') {
      this.strike(fault);
      this.handOn(line);
    } else {
      // Answers name their calls, so later ones may overtake this one.
      connection.hear(side, line, fault.how === 'lose' || isLost());
      if (fault.how === 'hold') fault.whenOver(() => next.write(line));
    }
  }

  /** The call that a line is, or answers; undefined for anything else, and for answers to calls from before the faults. */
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
