import type { Call } from '../../../history/rpc.ts';
import type { Wire, WireConnection } from '../../../wires/wire.ts';
import type { Outlet } from '../stage.ts';
import { faultOn } from './message-fault.ts';
import { sendAgain } from './send-again.ts';
import { StrikingEar, type EarOptions } from './striking-ear.ts';

interface ReadCall {
  readonly call: Call;
  /** The place of the call's first byte in the piece that ends it. */
  readonly from: number;
  /** A connection that begins with this makes the same call. */
  readonly again: Buffer;
}

/**
 * An ear on a connection that answers its calls one after another. It knows an answer only by its call, so a fault on
 * an answer begins with the call: the node gets it, and nothing that it says from then on arrives.
 */
export class InOrderEar extends StrikingEar implements Outlet {
  readonly #wire: Wire;
  /** Takes requests apart while faults are in force. */
  #words: WireConnection | undefined;
  #hasBegun = false;
  /** The bytes of a request that has not come whole. */
  #begunBytes = 0;

  constructor(options: EarOptions, wire: Wire) {
    super(options);
    this.#wire = wire;
    if (options.side === 'answer') options.connection.answers = this;
  }

  write(bytes: Buffer): void {
    const { connection, side } = this.options;
    const { from, to, faults } = connection;
    let passed = 0;
    if (side === 'answer' || faults.size === 0) this.#words = undefined;
    else
      for (const read of this.#callsIn(bytes)) {
        const fault = faultOn(faults, { from, to }, read.call, false);
        if (fault?.how === 'repeat') fault.whenOver(() => sendAgain(connection, read.again));
        else if (fault !== undefined) {
          this.handOn(bytes.subarray(passed, read.from));
          passed = read.from;
          this.strike(fault);
        }
        const onAnswer = faultOn(faults, { from: to, to: from }, read.call, true);
        if (onAnswer !== undefined) connection.answers?.strike(onAnswer);
      }
    this.handOn(bytes.subarray(passed));
    this.#hasBegun = true;
  }

  #callsIn(bytes: Buffer): ReadCall[] {
    const wire = this.#wire;
    if (this.#words === undefined) this.#begunBytes = 0;
    try {
      this.#words ??= wire.open(this.options.connection, this.#hasBegun);
      let end = -this.#begunBytes;
      const calls = this.#words.readCalls(bytes).map(({ call, bytes: whole }, at): ReadCall => {
        const from = Math.max(0, end);
        end += whole.length;
        const isFirst = !this.#hasBegun && at === 0;
        return { call, from, again: isFirst ? whole : Buffer.concat([wire.greeting, whole]) };
      });
      this.#begunBytes = bytes.length - end;
      return calls;
    } catch {
      // The faults have begun in the middle of a request. The next piece may begin with one.
      this.#words = undefined;
      return [];
    }
  }
}
