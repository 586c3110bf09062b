/**
 * Makes simulated nodes exchange the RPCs of `docs/reference/rpc.md`, as real ones do with `RAFT_RPC=on`, and captures them. A
 * node receives only what its codec decodes, so the capture is complete however the network delays or repeats them.
 */
import type { Message } from '@raft-lab/node/core/messages.ts';
import { RpcCodec } from '@raft-lab/node/transport/rpc/codec.ts';
import { MalformedLine } from '@raft-lab/node/transport/rpc/fields.ts';
import type { RpcLine, RpcRequest, RpcResponse } from '@raft-lab/node/transport/rpc/lines.ts';
import type { NodeId } from '../../formats/history/history.ts';
import { compactRequest, compactResponse, type MessageLine } from '../../formats/history/messages.ts';
import { isCall, type Call } from '../../formats/history/rpc.ts';
import type { Packet } from '../world/sim-flow.ts';
import type { SimLinks } from '../world/sim-links.ts';
import type { VirtualTime } from '../world/virtual-time.ts';

/** The content of one packet. */
export interface Payload extends Pick<Packet, 'rpc'> {
  /** Returns the messages for the receiver. It is called for each copy that arrives. */
  readonly decode: () => readonly Message[];
}

interface SentRequest {
  /** The sender's codec, and the ID that it gave the request. */
  readonly codec: RpcCodec;
  readonly id: number;
  readonly call: Call;
}

export class RpcConnections {
  readonly captured: MessageLine[] = [];
  readonly #time: VirtualTime;
  readonly #links: Pick<SimLinks, 'announce'>;
  /** Each node's codecs, by peer. */
  readonly #codecs = new Map<NodeId, Map<NodeId, RpcCodec>>();
  /** A request's index in this list is its ID on the network, which is unique across incarnations. */
  readonly #requests: SentRequest[] = [];

  constructor(time: VirtualTime, links: Pick<SimLinks, 'announce'>) {
    this.#time = time;
    this.#links = links;
  }

  /** Returns one request, or any number of responses. */
  encode(from: NodeId, to: NodeId, message: Message): Payload[] {
    return this.#codecOf(from, to)
      .outgoing(message)
      .flatMap((line) => ('re' in line ? this.#response(line) : this.#request(from, to, line)));
  }

  /** Discards the open requests of a node that has stopped, in both directions. */
  close(node: NodeId): void {
    for (const codec of this.#codecs.get(node)?.values() ?? []) codec.outgoingCalls.ended();
    this.#codecs.delete(node);
    for (const codecs of this.#codecs.values()) codecs.get(node)?.incomingCalls.ended();
  }

  #request(from: NodeId, to: NodeId, line: RpcRequest): Payload {
    const id = this.#requests.length;
    const decode = (): readonly Message[] => {
      if (isCall(line.type)) this.captured.push({ time: this.#time.nowNs(), delivered: id });
      return decodeLine(this.#codecOf(to, from), { ...line, id });
    };
    if (!isCall(line.type)) return { decode };
    const call = compactRequest(line as unknown as Call);
    this.#requests.push({ codec: this.#codecOf(from, to), id: line.id, call });
    this.#capture({ time: this.#time.nowNs(), from, to, id, call });
    return { rpc: { request: call, isResponse: false }, decode };
  }

  #response(line: RpcResponse): Payload[] {
    const request = this.#requests[line.re];
    if (request === undefined) return [];
    const { codec, id, call } = request;
    this.#capture({ time: this.#time.nowNs(), re: line.re, answer: compactResponse({ ...line }) });
    return [
      { rpc: { request: call, isResponse: true }, decode: () => decodeLine(codec, { ...line, re: id }) },
    ];
  }

  #capture(line: MessageLine): void {
    this.captured.push(line);
    this.#links.announce(line);
  }

  #codecOf(node: NodeId, peer: NodeId): RpcCodec {
    const codecs = this.#codecs.get(node) ?? new Map<NodeId, RpcCodec>();
    const codec = codecs.get(peer) ?? new RpcCodec(node);
    this.#codecs.set(node, codecs.set(peer, codec));
    return codec;
  }
}

/** A malformed line is ignored here, whereas a real node would close the connection. */
export function decodeLine(codec: RpcCodec, line: RpcLine): readonly Message[] {
  try {
    return codec.incoming(line);
  } catch (error) {
    if (!(error instanceof MalformedLine)) throw error;
    return [];
  }
}
