/**
 * Translates the messages of simulated nodes that use their own protocol into the RPCs of `docs/reference/rpc.md`. The result is
 * exact only on a network that keeps their order. `usesRpc` has no such limit, but it changes what
 * the nodes receive, and so the run of each seed. This class only listens.
 */
import type { Message } from '@raft-lab/node/core/messages.ts';
import { RpcCodec } from '@raft-lab/node/transport/rpc/codec.ts';
import type { RpcLine } from '@raft-lab/node/transport/rpc/lines.ts';
import type { NodeId } from '../../formats/history/history.ts';
import { compactResponse, compactRequest, type MessageLine } from '../../formats/history/messages.ts';
import { isCall, type Call } from '../../formats/history/rpc.ts';
import { decodeLine } from './reference-transport.ts';
import type { WorldEvent } from '../world/world-event.ts';

interface InFlight {
  readonly from: NodeId;
  readonly to: NodeId;
  readonly lines: readonly RpcLine[];
}

/**
 * A heartbeat that a follower has received, with the two numbers that identify it.
 * - `round` is the number that the leader assigned. The follower repeats it in its response. It is null for
 * an empty append, which is a heartbeat in the RPC protocol but not in the simulator.
 * - `codecRound` is the number that the follower's RPC codec assigned. The codec needs it to pair the
 * response with the request.
 */
interface Heartbeat {
  readonly round: number | null;
  readonly codecRound: number;
}

const nothing: InFlight = { from: '', to: '', lines: [] };

export class MessageTranslator {
  readonly passed: MessageLine[] = [];
  /** One codec for each ordered pair of nodes. */
  readonly #codecs = new Map<string, RpcCodec>();
  readonly #pairs = new Map<string, number>();
  /** The heartbeats that may still get a response, by receiver and sender. */
  readonly #heartbeats = new Map<string, Heartbeat[]>();
  /** The latest request with entries, by sender and receiver. */
  readonly #appends = new Map<string, { readonly id: number; readonly term: number }>();
  /** The messages in flight, encoded in the RPC protocol and keyed by message ID. */
  readonly #inFlight = new Map<number, InFlight>();

  see(event: WorldEvent, time: number): void {
    if (event.kind === 'sent') {
      const { id, from, to, message } = event;
      const lines = this.#linesOf(from, to, message);
      for (const line of lines) if ('type' in line) this.#record(from, to, line, time);
      this.#inFlight.set(id, { from, to, lines });
    } else if (event.kind === 'arrived' || event.kind === 'lost') {
      const { from, to, lines } = this.#inFlight.get(event.id) ?? nothing;
      this.#inFlight.delete(event.id);
      // A response is recorded when it arrives, because no node can act on it earlier.
      for (const line of lines) if ('re' in line) this.#record(from, to, line, time);
      if (event.kind === 'arrived') for (const line of lines) this.#arrive(from, to, line, event.message);
    } else if (event.kind === 'state' && event.state === 'down') {
      for (const [pair, codec] of this.#codecs) {
        if (!pair.split(' ').includes(event.node)) continue;
        codec.outgoingCalls.ended();
        codec.incomingCalls.ended();
      }
    }
  }

  #record(from: NodeId, to: NodeId, line: RpcLine, time: number): void {
    if ('re' in line)
      this.passed.push({ time, re: this.#idOf(to, from, line.re), answer: compactResponse({ ...line }) });
    else if (isCall(line.type))
      this.passed.push({
        time,
        from,
        to,
        id: this.#idOf(from, to, line.id),
        call: compactRequest(line as unknown as Call),
      });
  }

  #arrive(from: NodeId, to: NodeId, line: RpcLine, message: Message): void {
    const pair = `${to} ${from}`;
    const heartbeats = this.#heartbeats.get(pair) ?? [];
    this.#heartbeats.set(pair, heartbeats);
    for (const decoded of decodeLine(this.#codecOf(to, from), line))
      if (decoded.kind === 'heartbeat')
        heartbeats.push({
          round: message.kind === 'heartbeat' ? message.round : null,
          codecRound: decoded.round,
        });
  }

  #linesOf(from: NodeId, to: NodeId, message: Message): readonly RpcLine[] {
    const lines = this.#encode(from, to, message);
    for (const line of lines)
      if ('type' in line && message.kind === 'append')
        this.#appends.set(`${from} ${to}`, { id: line.id, term: message.term });
    if (!('matched' in message) || lines.some((line) => 're' in line && line.success !== false)) return lines;
    // A simulated follower can acknowledge just some of the entries of a request. The codec produces no
    // response in that case, because it waits until all the entries are acknowledged. So build a response
    // here, addressed to the latest AppendEntries request.
    const append = this.#appends.get(`${to} ${from}`);
    const { term, matched: matchIndex } = message;
    return append?.term === term ? [...lines, { re: append.id, term, success: true, matchIndex }] : lines;
  }

  #encode(from: NodeId, to: NodeId, message: Message): readonly RpcLine[] {
    const codec = this.#codecOf(from, to);
    if (message.kind !== 'heartbeat-ack') return codec.outgoing(message);
    const heartbeats = this.#heartbeats.get(`${from} ${to}`) ?? [];
    const position = heartbeats.findIndex(({ round }) => round === message.round);
    // The codec remembers each heartbeat until it is acknowledged, and the follower will never acknowledge
    // the ones before this one. So pass the codec an acknowledgement for each of them too, but return only
    // the response to this heartbeat.
    const responses = heartbeats
      .splice(0, position + 1)
      .map(({ codecRound }) => codec.outgoing({ ...message, round: codecRound }));
    return responses.at(-1) ?? [];
  }

  /**
   * Returns a request ID that is unique across the whole run. The codec's own IDs are unique only within one
   * pair of nodes.
   */
  #idOf(from: NodeId, to: NodeId, id: number): number {
    const pair = `${from} ${to}`;
    const position = this.#pairs.get(pair) ?? this.#pairs.size;
    this.#pairs.set(pair, position);
    return position * 2 ** 32 + id;
  }

  #codecOf(self: NodeId, peer: NodeId): RpcCodec {
    const pair = `${self} ${peer}`;
    const codec = this.#codecs.get(pair) ?? new RpcCodec(self);
    this.#codecs.set(pair, codec);
    return codec;
  }
}
