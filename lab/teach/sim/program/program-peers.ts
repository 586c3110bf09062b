/** Fake peers for a single node of course code. The node's calls end as they do over the bridge's TCP links. */
import type { PeerEvents } from '../../../adapters/peers/peer-simulator.ts';
import { rpcLines } from '../../../adapters/protocols/rpc-lines.ts';
import type { ConnectionCodec } from '../../../adapters/protocols/peer-protocol.ts';
import type { NodeId } from '../../../formats/history/history.ts';
import { messageOf } from '../../../support/lab-error.ts';
import { parseJson } from '../../../support/parse-json.ts';
import { VirtualPeers, type PeerConnection } from '../../../sim/world/virtual-peers.ts';
import { nsPerMs, type VirtualTime } from '../../../sim/world/virtual-time.ts';
import type { ProgramNode } from './program-node.ts';
import { responseTimeoutMs } from '../../../sim/incarnation/limits.ts';

/**
 * If a peer responds to no call for this long, the lost calls to it fail. Unlike over TCP, a response that a test
 * case delays still arrives, as it can in the course's network.
 */
const silenceLimitMs = 600;

const lineOf = (message: object): Buffer => Buffer.from(JSON.stringify(message));

/** The node's calls to one peer. Each function ends a call without a response. */
interface NodeCalls {
  readonly open: Set<() => void>;
  readonly lost: (() => void)[];
  responses: number;
}

export class ProgramPeers extends VirtualPeers<NodeCalls> {
  readonly #node: ProgramNode;

  constructor(time: VirtualTime, node: ProgramNode, events: PeerEvents) {
    super(time, events);
    this.#node = node;
  }

  /** Accepts a line that the node sends to a fake peer. */
  take(to: NodeId, line: Buffer): void {
    const [copy, start, calls] = [Buffer.from(line), this.#node.starts, this.connectionOf(to).nodeEnd];
    const { id } = (parseJson(copy.toString()) ?? {}) as { readonly id?: unknown };
    const end = (response?: Buffer): void => {
      if (calls.open.delete(end)) this.transmit(() => this.#node.complete(start, Number(id), to, response));
    };
    calls.open.add(end);
    const { responses } = calls;
    this.time.after(responseTimeoutMs * nsPerMs, end);
    this.time.after(silenceLimitMs * nsPerMs, () => {
      if (calls.open.has(end) && calls.responses === responses)
        for (const fail of calls.lost.splice(0)) fail();
    });
    this.transmit(() => {
      if (this.isDisposed || !calls.open.has(end)) return;
      this.time.settled();
      for (const request of this.#decode(to, (codec) => codec.readCalls(copy)) ?? [])
        this.events.onCall(
          to,
          request.call,
          (response) => {
            calls.responses += 1;
            end(lineOf({ re: request.id, ...response }));
          },
          () => calls.lost.push(end),
        );
    });
  }

  protected openNodeEnd(): NodeCalls {
    return { open: new Set(), lost: [], responses: 0 };
  }

  protected closeNodeEnd({ nodeEnd }: PeerConnection<NodeCalls>): void {
    for (const end of nodeEnd.open) end();
  }

  protected sendToNode(connection: PeerConnection<NodeCalls>, request: { readonly id: number }): void {
    const [{ peer, pending }, { id }, requestLine] = [connection, request, lineOf(request)];
    const respond = (line: Buffer | undefined): void => {
      const copy = line && Buffer.from(line);
      this.transmit(() => {
        if (!pending.has(id)) return;
        const responses = copy && this.#decode(peer, (codec) => codec.readResponses(copy));
        this.endCall(connection, id, responses?.[0]?.response);
      });
    };
    this.transmit(() =>
      pending.has(id) && this.#node.isUp
        ? this.#node.handle(requestLine, respond)
        : this.endCall(connection, id),
    );
  }

  #decode<T>(peer: NodeId, read: (codec: ConnectionCodec) => T): T | undefined {
    try {
      return read(rpcLines.open({ from: peer, to: this.#node.id }));
    } catch (error) {
      this.events.onBadLine(peer, messageOf(error), error);
      return undefined;
    }
  }
}
