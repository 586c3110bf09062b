import type { Call } from '../../../formats/history/rpc.ts';
import type { PeerProtocol, ConnectionCodec } from '../../../adapters/protocols/peer-protocol.ts';
import { faultOn } from './message-fault.ts';
import { Interceptor, type InterceptorOptions } from './interceptor.ts';

interface CallInChunk {
  readonly call: Call;
  /** The offset at which the RPC starts in the current chunk, or 0 if it started in an earlier chunk. */
  readonly from: number;
  /** The bytes to send on a new connection to duplicate this RPC. */
  readonly again: Buffer;
}

/**
 * Intercepts a connection whose responses come in the order of the RPCs. A fault can target the response to
 * one type of RPC, but a response does not state its type. So the interceptor watches for the matching
 * request instead. It delivers that request, and from then on drops or holds all responses.
 */
export class InOrderInterceptor extends Interceptor {
  readonly #protocol: PeerProtocol;
  /** Parses requests while faults are active. */
  #reader: ConnectionCodec | undefined;
  #hasBegun = false;
  /** Whether the connection belongs to another protocol of a shared port. Its bytes are not RPCs. */
  #isOtherProtocol = false;
  /** How many bytes of the current, incomplete request have arrived. */
  #partialBytes = 0;

  constructor(options: InterceptorOptions, protocol: PeerProtocol) {
    super(options);
    this.#protocol = protocol;
    if (options.side === 'response') options.connection.responseInterceptor = this;
  }

  write(bytes: Buffer): void {
    const { connection, side } = this.options;
    const { from, to, faults } = connection;
    let passedBytes = 0;
    const { greeting } = this.#protocol;
    if (!this.#hasBegun) this.#isOtherProtocol = !greeting.equals(bytes.subarray(0, greeting.length));
    if (side === 'response' || faults.size === 0 || this.#isOtherProtocol) this.#reader = undefined;
    else
      for (const request of this.#callsIn(bytes)) {
        const fault = faultOn(faults, this.flow, request.call, false);
        if (fault?.how === 'repeat') fault.onLifted(() => this.sendAgain(request.again));
        else if (fault !== undefined) {
          this.forward(bytes.subarray(passedBytes, request.from));
          passedBytes = request.from;
          this.inject(fault);
        }
        const responseFault = faultOn(faults, { from: to, to: from }, request.call, true);
        if (responseFault !== undefined) connection.responseInterceptor?.inject(responseFault);
      }
    this.forward(bytes.subarray(passedBytes));
    this.#hasBegun = true;
  }

  #callsIn(bytes: Buffer): CallInChunk[] {
    const protocol = this.#protocol;
    if (this.#reader === undefined) this.#partialBytes = 0;
    try {
      this.#reader ??= protocol.open(this.options.connection, this.#hasBegun);
      let end = -this.#partialBytes;
      const calls = this.#reader.readCalls(bytes).map(({ call, bytes: whole }, at): CallInChunk => {
        const from = Math.max(0, end);
        end += whole.length;
        const isFirst = !this.#hasBegun && at === 0;
        return { call, from, again: isFirst ? whole : Buffer.concat([protocol.greeting, whole]) };
      });
      this.#partialBytes = bytes.length - end;
      return calls;
    } catch {
      // Parsing starts when a fault is injected, which can be in the middle of a request. Try again with the
      // next chunk, which may begin at a request boundary.
      this.#reader = undefined;
      return [];
    }
  }
}
