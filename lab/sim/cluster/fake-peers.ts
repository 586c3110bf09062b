/** The fake peers of a single simulated node. Its lines pass through the parser that reads those of a real process. */
import type { PeerEvents, PeerSimulator } from '../../adapters/peers/peer-simulator.ts';
import type { ConnectionCodec } from '../../adapters/protocols/peer-protocol.ts';
import { rpcLines } from '../../adapters/protocols/rpc-lines.ts';
import type { NodeId } from '../../formats/history/history.ts';
import type { Call, RpcResponse } from '../../formats/history/rpc.ts';
import { messageOf } from '../../support/lab-error.ts';
import { responseTimeoutMs } from '../world/timeouts.ts';
import { nsPerMs, type Scheduler } from '../world/virtual-time.ts';
import { linePayload, PeerCall, type Payload, type PeerMessage } from './peer-message.ts';
import type { MessageInterceptor, PeerNetwork } from './peer-network.ts';
import type { SimNode } from './sim-node.ts';

/** A local network's delay. It is constant, so that messages keep their order. */
const delayMs = 0.2;
/**
 * If a peer responds to no call for this long, the lost calls to it fail. Unlike over TCP, a response that a test
 * case delays still arrives, as it can in the course's network.
 */
const silenceLimitMs = 600;

interface Connection {
  /** The peer's calls that wait for a response. */
  readonly peerCalls: Set<PeerCall>;
  /** Each function ends one of the node's calls that wait for a response. */
  readonly nodeCalls: Set<() => void>;
  /** Those of them that a test case has lost. */
  readonly lost: (() => void)[];
  responses: number;
}

export class FakePeers implements PeerSimulator, MessageInterceptor {
  readonly #node: SimNode;
  readonly #time: Scheduler;
  readonly #events: PeerEvents;
  readonly #network: PeerNetwork;
  readonly #connections = new Map<NodeId, Connection>();
  #isDisposed = false;
  #lastId = 0;

  /** The peers get all messages of the network until they are disposed. */
  constructor(node: SimNode, network: PeerNetwork, events: PeerEvents) {
    this.#node = node;
    this.#time = node.context.time;
    this.#events = events;
    this.#network = network;
    network.interceptor = this;
  }

  call(from: NodeId, request: Call): Promise<RpcResponse | undefined> {
    return new Promise((resolve) => {
      const { peerCalls } = this.#connectionOf(from);
      const call = new PeerCall((response) => {
        peerCalls.delete(call);
        const lines = this.#decode(from, response, (codec, bytes) => codec.readResponses(bytes));
        resolve(lines[0]?.response);
        this.#time.settled();
      });
      peerCalls.add(call);
      const payload = payloadOf({ ...request, id: ++this.#lastId, from });
      this.#transmit(() => {
        if (call.isOpen && this.#node.isUp)
          this.#node.receive({ from, to: this.#node.id, payload, call, isResponse: false });
        else call.end();
      });
    });
  }

  /** Closes the connection of a fake peer. The calls in both directions end without a response. */
  hangUp(peer: NodeId): void {
    const { peerCalls, nodeCalls } = this.#connectionOf(peer);
    for (const call of peerCalls) call.end();
    for (const end of nodeCalls) end();
    this.#node.notify({ kind: 'connection', peer, isOpen: false });
  }

  take({ to, payload, call, isResponse }: PeerMessage): void {
    if (call === undefined) throw new TypeError('fake peers need a node that uses RPCs');
    if (isResponse) this.#transmit(() => call.end(payload));
    else this.#takeRequest(to, payload, call);
  }

  abandon({ call }: PeerMessage): void {
    this.#transmit(() => call?.end());
  }

  [Symbol.asyncDispose](): Promise<void> {
    this.#isDisposed = true;
    if (this.#network.interceptor === this) this.#network.interceptor = undefined;
    for (const peer of this.#connections.keys()) this.hangUp(peer);
    return Promise.resolve();
  }

  #takeRequest(peer: NodeId, payload: Payload, call: PeerCall): void {
    const connection = this.#connectionOf(peer);
    const { nodeCalls, lost, responses } = connection;
    const end = (response?: Payload): void => {
      if (nodeCalls.delete(end)) this.#transmit(() => call.end(response));
    };
    nodeCalls.add(end);
    if (this.#network.transport === 'calls') {
      this.#time.after(responseTimeoutMs * nsPerMs, end);
      this.#time.after(silenceLimitMs * nsPerMs, () => {
        if (nodeCalls.has(end) && connection.responses === responses)
          for (const fail of lost.splice(0)) fail();
      });
    }
    this.#transmit(() => {
      if (this.#isDisposed || !nodeCalls.has(end)) return;
      this.#time.settled();
      for (const request of this.#decode(peer, payload, (codec, bytes) => codec.readCalls(bytes))) {
        const respond = (response: RpcResponse): void => {
          connection.responses += 1;
          end(payloadOf({ re: request.id, ...response }));
        };
        this.#events.onCall(peer, request.call, respond, () => lost.push(end));
      }
    });
  }

  #decode<Line>(
    peer: NodeId,
    payload: Payload | undefined,
    read: (codec: ConnectionCodec, bytes: Buffer) => readonly Line[],
  ): readonly Line[] {
    if (payload?.line === undefined) return [];
    try {
      return read(rpcLines.open({ from: peer, to: this.#node.id }), payload.line.bytes);
    } catch (error) {
      this.#events.onBadLine(peer, messageOf(error), error);
      return [];
    }
  }

  #connectionOf(peer: NodeId): Connection {
    const connection = this.#connections.get(peer) ?? {
      peerCalls: new Set(),
      nodeCalls: new Set(),
      lost: [],
      responses: 0,
    };
    this.#connections.set(peer, connection);
    return connection;
  }

  /** Calls `arrive` when a line has crossed the network. */
  #transmit(arrive: () => void): void {
    this.#time.after(delayMs * nsPerMs, arrive);
  }
}

function payloadOf(line: object): Payload {
  return linePayload(Buffer.from(JSON.stringify(line)));
}
