/**
 * Translates between the core's messages and the requests and responses of `docs/reference/rpc.md`. It does no I/O, so
 * both the TCP transport and the simulator can use it.
 *
 * A core message is self-contained, but an RPC response has meaning only together with its request. The codec
 * therefore remembers the pending requests in both directions. One core message may complete several
 * requests: an acknowledgement up to index 9 responds to every append that ends at or before index 9.
 */
import type { NodeId } from '../../core/ids.ts';
import type { Message } from '../../core/messages.ts';
import { IncomingCalls } from './incoming-calls.ts';
import { OutgoingCalls } from './outgoing-calls.ts';
import { Fields } from './fields.ts';
import type { RpcLine } from './lines.ts';

/** Translates the messages between the node `self` and one peer, in both directions. */
export class RpcCodec {
  /** The RPCs on the connection that this node dials. */
  readonly outgoingCalls: OutgoingCalls;
  /** The RPCs on the connection that the peer dials. */
  readonly incomingCalls = new IncomingCalls();

  constructor(self: NodeId) {
    this.outgoingCalls = new OutgoingCalls(self);
  }

  /**
   * Encodes a core message. The result is either one request or any number of responses. Only a request has a
   * `type` field.
   */
  outgoing(message: Message): readonly RpcLine[] {
    const request = this.outgoingCalls.request(message);
    return request === null ? this.incomingCalls.responses(message) : [request];
  }

  /**
   * Decodes a parsed line from the peer into core messages.
   * @throws MalformedLine if the line does not conform to `docs/reference/rpc.md`.
   */
  incoming(line: unknown): readonly Message[] {
    const fields = new Fields(line);
    return fields.has('re') ? this.outgoingCalls.response(fields) : this.incomingCalls.request(fields);
  }
}
