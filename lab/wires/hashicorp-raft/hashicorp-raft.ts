/** The protocol of hashicorp/raft: each connection answers its calls one after another. */
import type { SecureContextOptions } from 'node:tls';
import type { NodeId } from '../../history/history.ts';
import type { CallRead, Ends, Wire, WireConnection } from '../wire.ts';
import { Messages, type Asked } from './messages.ts';
import { Unfinished, Unpacker } from './msgpack.ts';

/** The nodes' messages are those of hashicorp/raft, over its own transport. The server IDs are the nodes' names. */
export interface HashicorpRaft {
  readonly library: 'hashicorp-raft';
  /** The byte with which each connection begins, as in Consul and rqlite, which share one port among protocols. */
  readonly firstByte?: number | undefined;
  /** The certificates with which the lab plays the other nodes, if their connections are encrypted. */
  readonly tls?: Pick<SecureContextOptions, 'ca' | 'cert' | 'key'>;
}

/** @param names the addresses by which the nodes know each other */
export function hashicorpRaft(names: ReadonlyMap<NodeId, string>, { firstByte, tls }: HashicorpRaft): Wire {
  const messages = new Messages(names);
  return {
    ...{ answersInOrder: true, tls },
    greeting: firstByte === undefined ? Buffer.of() : Buffer.of(firstByte),
    open: (ends, hasBegun = false) => new Connection(ends, messages, hasBegun ? undefined : firstByte),
  };
}

interface Open extends Asked {
  readonly id: number;
  answer?: Buffer;
}

class Connection implements WireConnection {
  readonly #ends: Ends;
  readonly #messages: Messages;
  /** The calls that have no answer yet, the oldest first. */
  readonly #open: Open[] = [];
  /** To be sent, or read, before the first call. */
  #firstByte: number | undefined;
  /** The calls and the answers that have not come whole yet. */
  readonly #begun = { calls: Buffer.of(), answers: Buffer.of() };
  #calls = 0;

  constructor(ends: Ends, messages: Messages, firstByte: number | undefined) {
    this.#ends = ends;
    this.#messages = messages;
    this.#firstByte = firstByte;
  }

  readCalls(bytes: Buffer): CallRead[] {
    return this.#read('calls', bytes, (from) => {
      if (this.#firstByte !== undefined && from.natural(1) !== this.#firstByte)
        throw new Error(
          `a connection does not begin with the byte ${this.#firstByte}, which the adapter names`,
        );
      const request = this.#messages.readCall(from, this.#ends.from);
      this.#firstByte = undefined;
      this.#calls += 1;
      this.#open.push({ ...request, id: this.#calls });
      return { id: this.#calls, call: request.call };
    });
  }

  readAnswers(bytes: Buffer) {
    return this.#read('answers', bytes, (from) => {
      const [asked] = this.#open;
      if (asked === undefined) throw new Error('an answer came to no call');
      const answer = this.#messages.readAnswer(from, asked, this.#ends.to);
      this.#open.shift();
      return { re: asked.id, answer };
    });
  }

  writeCall(id: number, call: Asked['call'], isHeartbeat: boolean): Buffer | undefined {
    if (call.type === 'ReadIndex') return undefined;
    const term = call.type === 'RequestVote' && call.preVote === true ? call.term + 1 : call.term;
    this.#open.push({ id, call, term });
    const written = this.#messages.writeCall(this.#ends.from, call, isHeartbeat);
    const first = this.#firstByte;
    this.#firstByte = undefined;
    return first === undefined ? written : Buffer.concat([Buffer.of(first), written]);
  }

  /** Returns nothing while an earlier call has no answer. */
  writeAnswer(re: number, answer: Parameters<Messages['writeAnswer']>[2]): Buffer {
    const request = this.#open.find(({ id }) => id === re);
    if (request !== undefined) request.answer = this.#messages.writeAnswer(this.#ends.to, request, answer);
    const waiting = this.#open.findIndex((open) => open.answer === undefined);
    const due = this.#open.splice(0, waiting < 0 ? this.#open.length : waiting);
    return Buffer.concat(due.flatMap((open) => open.answer ?? []));
  }

  #read<Message>(
    which: 'calls' | 'answers',
    bytes: Buffer,
    next: (from: Unpacker) => Message,
  ): (Message & { readonly bytes: Buffer })[] {
    let rest = Buffer.concat([this.#begun[which], bytes]);
    const read: (Message & { readonly bytes: Buffer })[] = [];
    try {
      while (rest.length > 0) {
        this.#begun[which] = rest;
        const from = new Unpacker(rest);
        read.push({ ...next(from), bytes: rest.subarray(0, from.at) });
        rest = rest.subarray(from.at);
      }
      this.#begun[which] = rest;
    } catch (error) {
      if (!(error instanceof Unfinished)) throw error;
    }
    return read;
  }
}
