/** Translates the messages of simulated nodes into the calls of `docs/rpc.md`. */
import type { Message } from '@raft-lab/node/core/messages.ts';
import { RpcCodec } from '@raft-lab/node/transport/rpc/codec.ts';
import { MalformedLine } from '@raft-lab/node/transport/rpc/fields.ts';
import type { RpcLine } from '@raft-lab/node/transport/rpc/lines.ts';
import type { NodeId } from '../formats/history/history.ts';
import { compactResponse, shortCall, type MessageLine } from '../formats/history/messages.ts';
import { isCall, type Call } from '../formats/history/rpc.ts';
import type { WorldEvent } from './world/world-event.ts';

interface UnderWay {
  readonly from: NodeId;
  readonly to: NodeId;
  readonly lines: readonly RpcLine[];
}

/**
 * A real node numbers heartbeats by the requests that it gets. A simulated one gets the leader's message
 * itself, and answers with the leader's number. An append without entries has no number, although it is a
 * heartbeat on the wire.
 */
interface Heartbeat {
  readonly round: number | null;
  readonly heard: number;
}

const nothing: UnderWay = { from: '', to: '', lines: [] };

export class Overheard {
  readonly passed: MessageLine[] = [];
  /** The codec of each node for each of its peers. */
  readonly #codecs = new Map<string, RpcCodec>();
  readonly #pairs = new Map<string, number>();
  /** By receiver and sender, the heartbeats that may still be answered. */
  readonly #heartbeats = new Map<string, Heartbeat[]>();
  /** The latest request with entries, by sender and receiver. */
  readonly #appends = new Map<string, { readonly id: number; readonly term: number }>();
  /** The lines of messages that are on their way. */
  readonly #underWay = new Map<number, UnderWay>();

  see(event: WorldEvent, time: number): void {
    if (event.kind === 'sent') {
      const { id, from, to, message } = event;
      const lines = this.#linesOf(from, to, message);
      for (const line of lines) if ('type' in line) this.#record(from, to, line, time);
      this.#underWay.set(id, { from, to, lines });
    } else if (event.kind === 'arrived' || event.kind === 'lost') {
      const { from, to, lines } = this.#underWay.get(event.id) ?? nothing;
      this.#underWay.delete(event.id);
      // An answer counts from its arrival on, and nobody can rest on it before.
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
        ...{ time, from, to },
        id: this.#idOf(from, to, line.id),
        call: shortCall(line as unknown as Call),
      });
  }

  #arrive(from: NodeId, to: NodeId, line: RpcLine, message: Message): void {
    const pair = `${to} ${from}`;
    const heartbeats = this.#heartbeats.get(pair) ?? [];
    this.#heartbeats.set(pair, heartbeats);
    for (const heard of this.#decode(from, to, line))
      if (heard.kind === 'heartbeat')
        heartbeats.push({ round: message.kind === 'heartbeat' ? message.round : null, heard: heard.round });
  }

  /** A real node ends the connection if it is sent a line that cannot be right. */
  #decode(from: NodeId, to: NodeId, line: RpcLine): readonly Message[] {
    try {
      return this.#codecOf(to, from).incoming(line);
    } catch (error) {
      if (!(error instanceof MalformedLine)) throw error;
      return [];
    }
  }

  #linesOf(from: NodeId, to: NodeId, message: Message): readonly RpcLine[] {
    const lines = this.#linesOnWire(from, to, message);
    for (const line of lines)
      if ('type' in line && message.kind === 'append')
        this.#appends.set(`${from} ${to}`, { id: line.id, term: message.term });
    if (!('matched' in message) || lines.some((line) => 're' in line && line.success !== false)) return lines;
    // A simulated leader also hears how much a follower has that lacks a part of a request. A real one hears of
    // it when the follower has the whole.
    const append = this.#appends.get(`${to} ${from}`);
    const { term, matched: matchIndex } = message;
    return append?.term === term ? [...lines, { re: append.id, term, success: true, matchIndex }] : lines;
  }

  #linesOnWire(from: NodeId, to: NodeId, message: Message): readonly RpcLine[] {
    const codec = this.#codecOf(from, to);
    if (message.kind !== 'heartbeat-ack') return codec.outgoing(message);
    const heartbeats = this.#heartbeats.get(`${from} ${to}`) ?? [];
    const place = heartbeats.findIndex(({ round }) => round === message.round);
    // Earlier ones will have no answer any more, so the codec need not remember them.
    const answers = heartbeats
      .splice(0, place + 1)
      .map(({ heard }) => codec.outgoing({ ...message, round: heard }));
    return answers.at(-1) ?? [];
  }

  /** One for the whole run: each node counts the calls to each peer for itself. */
  #idOf(from: NodeId, to: NodeId, id: number): number {
    const pair = `${from} ${to}`;
    const place = this.#pairs.get(pair) ?? this.#pairs.size;
    this.#pairs.set(pair, place);
    return place * 2 ** 32 + id;
  }

  #codecOf(self: NodeId, peer: NodeId): RpcCodec {
    const pair = `${self} ${peer}`;
    const codec = this.#codecs.get(pair) ?? new RpcCodec(self);
    this.#codecs.set(pair, codec);
    return codec;
  }
}
