/** Fake peers for a single node of course code. The node's calls end as they do over the bridge's TCP links. */
import type { PeerEvents, PeerSimulator } from '../../adapters/peers/peer-simulator.ts';
import { rpcLines } from '../../adapters/protocols/rpc-lines.ts';
import type { ConnectionCodec } from '../../adapters/protocols/peer-protocol.ts';
import type { NodeId } from '../../formats/history/history.ts';
import type { Call, RpcResponse } from '../../formats/history/rpc.ts';
import { messageOf } from '../../support/lab-error.ts';
import { parseJson } from '../../support/parse-json.ts';
import { nsPerMs, type VirtualTime } from '../world/virtual-time.ts';
import { responseTimeoutMs } from './course-network.ts';
import type { CourseNode } from './course-node.ts';

const delayMs = 0.2;
/**
 * If a peer responds to no call for this long, the lost calls to it fail. Unlike over TCP, a response that a test
 * case delays still arrives, as it can in the course's network.
 */
const silenceLimitMs = 600;

const lineOf = (message: object): Buffer => Buffer.from(JSON.stringify(message));

interface Connection {
  /** Each function ends one pending call without a response. */
  readonly toNode: Set<() => void>;
  readonly toPeer: Set<() => void>;
  readonly lost: (() => void)[];
  responses: number;
}

export class CoursePeers implements PeerSimulator {
  readonly #time: VirtualTime;
  readonly #node: CourseNode;
  readonly #events: PeerEvents;
  readonly #connections = new Map<NodeId, Connection>();
  #lastId = 0;
  #isDisposed = false;

  constructor(time: VirtualTime, node: CourseNode, events: PeerEvents) {
    this.#time = time;
    this.#node = node;
    this.#events = events;
  }

  call(from: NodeId, call: Call): Promise<RpcResponse | undefined> {
    return new Promise((resolve) => {
      const { toNode } = this.#connectionOf(from);
      const end = (response?: RpcResponse): void => {
        toNode.delete(end);
        this.#time.settled();
        resolve(response);
      };
      toNode.add(end);
      const respond = (line: Buffer | undefined): void => {
        const copy = line && Buffer.from(line);
        this.#after(delayMs, () => {
          if (toNode.has(end))
            end(copy && this.#decode(from, (codec) => codec.readResponses(copy))?.[0]?.response);
        });
      };
      const request = lineOf({ ...call, id: ++this.#lastId, from });
      this.#after(delayMs, () =>
        toNode.has(end) && this.#node.isUp ? this.#node.handle(request, respond) : end(),
      );
    });
  }

  /** Accepts a line that the node sends to a fake peer. */
  take(to: NodeId, line: Buffer): void {
    const [copy, start, connection] = [Buffer.from(line), this.#node.starts, this.#connectionOf(to)];
    const { id } = (parseJson(copy.toString()) ?? {}) as { readonly id?: unknown };
    const end = (response?: Buffer): void => {
      if (connection.toPeer.delete(end))
        this.#after(delayMs, () => this.#node.complete(start, Number(id), response));
    };
    connection.toPeer.add(end);
    const { responses } = connection;
    this.#after(responseTimeoutMs, end);
    this.#after(silenceLimitMs, () => {
      if (connection.toPeer.has(end) && connection.responses === responses)
        for (const fail of connection.lost.splice(0)) fail();
    });
    this.#after(delayMs, () => {
      if (this.#isDisposed || !connection.toPeer.has(end)) return;
      this.#time.settled();
      for (const request of this.#decode(to, (codec) => codec.readCalls(copy)) ?? [])
        this.#events.onCall(
          to,
          request.call,
          (response) => {
            connection.responses += 1;
            end(lineOf({ re: request.id, ...response }));
          },
          () => connection.lost.push(end),
        );
    });
  }

  hangUp(peer: NodeId): void {
    const { toNode, toPeer } = this.#connectionOf(peer);
    for (const end of [...toNode, ...toPeer]) end();
  }

  [Symbol.asyncDispose](): Promise<void> {
    this.#isDisposed = true;
    for (const peer of this.#connections.keys()) this.hangUp(peer);
    return Promise.resolve();
  }

  #connectionOf(peer: NodeId): Connection {
    const connection = this.#connections.get(peer) ?? {
      toNode: new Set(),
      toPeer: new Set(),
      lost: [],
      responses: 0,
    };
    this.#connections.set(peer, connection);
    return connection;
  }

  #decode<T>(peer: NodeId, read: (codec: ConnectionCodec) => T): T | undefined {
    try {
      return read(rpcLines.open({ from: peer, to: this.#node.id }));
    } catch (error) {
      this.#events.onBadLine(peer, messageOf(error), error);
      return undefined;
    }
  }

  #after(ms: number, run: () => void): void {
    this.#time.after(ms * nsPerMs, run);
  }
}
