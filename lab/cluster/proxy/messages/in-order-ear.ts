import type { Call } from '../../../formats/history/rpc.ts';
import type { Wire, WireConnection } from '../../protocols/wire.ts';
import { faultOn } from './message-fault.ts';
import { StrikingEar, type EarOptions } from './striking-ear.ts';

interface CallInPiece {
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
export class InOrderEar extends StrikingEar {
  readonly #wire: Wire;
  /** Takes requests apart while faults are in force. */
  #reader: WireConnection | undefined;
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
    let passedBytes = 0;
    if (side === 'answer' || faults.size === 0) this.#reader = undefined;
    else
      for (const request of this.#callsIn(bytes)) {
        const fault = faultOn(faults, this.flow, request.call, false);
        if (fault?.how === 'repeat') fault.whenOver(() => this.sendAgain(request.again));
        else if (fault !== undefined) {
          this.handOn(bytes.subarray(passedBytes, request.from));
          passedBytes = request.from;
          this.strike(fault);
        }
        const onAnswer = faultOn(faults, { from: to, to: from }, request.call, true);
        if (onAnswer !== undefined) connection.answers?.strike(onAnswer);
      }
    this.handOn(bytes.subarray(passedBytes));
    this.#hasBegun = true;
  }

  #callsIn(bytes: Buffer): CallInPiece[] {
    const wire = this.#wire;
    if (this.#reader === undefined) this.#begunBytes = 0;
    try {
      this.#reader ??= wire.open(this.options.connection, this.#hasBegun);
      let end = -this.#begunBytes;
      const calls = this.#reader.readCalls(bytes).map(({ call, bytes: whole }, at): CallInPiece => {
        const from = Math.max(0, end);
        end += whole.length;
        const isFirst = !this.#hasBegun && at === 0;
        return { call, from, again: isFirst ? whole : Buffer.concat([wire.greeting, whole]) };
      });
      this.#begunBytes = bytes.length - end;
      return calls;
    } catch {
      // The faults have begun in the middle of a request. The next piece may begin with one.
      this.#reader = undefined;
      return [];
    }
  }
}
