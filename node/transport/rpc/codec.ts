/**
 * The core's messages as the requests and answers of `docs/rpc.md`, and back. There is no I/O inside: the
 * transport beside it puts the lines on TCP, and a simulator can carry them as it likes.
 *
 * A message of the core stands for itself, while an answer means something only together with its request. So
 * the codec remembers the requests of both sides. An answer of the core may settle several requests of the
 * peer: an acknowledgement up to entry 9 is one for each append that ends there or before.
 */
import type { NodeId } from '../../core/ids.ts';
import type { Message } from '../../core/messages.ts';
import { IncomingCalls } from './incoming-calls.ts';
import { OutgoingCalls } from './outgoing-calls.ts';
import { Fields } from './fields.ts';
import type { RpcLine } from './lines.ts';

/** Translates the messages between the node `self` and one peer, in both directions. */
export class RpcCodec {
  /** On the connection that this node dials. */
  readonly outgoingCalls: OutgoingCalls;
  /** On the connection that the peer dials. */
  readonly incomingCalls = new IncomingCalls();

  constructor(self: NodeId) {
    this.outgoingCalls = new OutgoingCalls(self);
  }

  /** The lines that tell the peer a message of the core: a request (it has a `type`), or any number of answers. */
  outgoing(message: Message): readonly RpcLine[] {
    const request = this.outgoingCalls.request(message);
    return request === null ? this.incomingCalls.answers(message) : [request];
  }

  /**
   * Turns a parsed line of the peer into messages for the core.
   * @throws MalformedLine if it is not what `docs/rpc.md` says.
   */
  incoming(line: unknown): readonly Message[] {
    const fields = new Fields(line);
    return fields.has('re') ? this.outgoingCalls.answer(fields) : this.incomingCalls.request(fields);
  }
}
