/** The protocol of hashicorp/raft: each connection answers its calls one after another. */
import type { SecureContextOptions } from 'node:tls';
import type { NodeId } from '../../../formats/history/history.ts';
import type { Answer, Call } from '../../../formats/history/rpc.ts';
import type { WireAnswer, WireCall, Ends, Wire, WireConnection } from '../wire.ts';
import { Messages } from './messages.ts';
import { UnfinishedMessage, Unpacker } from './msgpack.ts';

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

interface OpenCall {
  readonly id: number;
  readonly call: Call;
  answer?: Buffer;
}

class Connection implements WireConnection {
  readonly #ends: Ends;
  readonly #messages: Messages;
  /** The calls that have no answer yet, the oldest first. */
  readonly #open: OpenCall[] = [];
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

  readCalls(bytes: Buffer): WireCall[] {
    return this.#read('calls', bytes, (from) => {
      if (this.#firstByte !== undefined && from.natural(1) !== this.#firstByte)
        throw new Error(
          `a connection does not begin with the byte ${this.#firstByte}, which the adapter names`,
        );
      const call = this.#messages.readCall(from, this.#ends.from);
      this.#firstByte = undefined;
      const id = ++this.#calls;
      this.#open.push({ id, call });
      return { id, call };
    });
  }

  readAnswers(bytes: Buffer): WireAnswer[] {
    return this.#read('answers', bytes, (from) => {
      const [oldest] = this.#open;
      if (oldest === undefined) throw new Error('an answer came to no call');
      const answer = this.#messages.readAnswer(from, oldest.call, this.#ends.to);
      this.#open.shift();
      return { re: oldest.id, answer };
    });
  }

  writeCall(id: number, call: Call, isHeartbeat: boolean): Buffer | undefined {
    if (call.type === 'ReadIndex') return undefined;
    this.#open.push({ id, call });
    const written = this.#messages.writeCall(this.#ends.from, call, isHeartbeat);
    const first = this.#firstByte;
    this.#firstByte = undefined;
    return first === undefined ? written : Buffer.concat([Buffer.of(first), written]);
  }

  /** Returns nothing while an earlier call has no answer. */
  writeAnswer(re: number, answer: Answer): Buffer {
    const open = this.#open.find(({ id }) => id === re);
    if (open !== undefined) open.answer = this.#messages.writeAnswer(this.#ends.to, open.call, answer);
    const waiting = this.#open.findIndex((one) => one.answer === undefined);
    const due = this.#open.splice(0, waiting < 0 ? this.#open.length : waiting);
    return Buffer.concat(due.flatMap((one) => one.answer ?? []));
  }

  #read<Message>(which: 'calls' | 'answers', bytes: Buffer, next: (from: Unpacker) => Message) {
    const messages: (Message & { readonly bytes: Buffer })[] = [];
    const begun = this.#begun;
    begun[which] = Buffer.concat([begun[which], bytes]);
    try {
      while (begun[which].length > 0) {
        const from = new Unpacker(begun[which]);
        messages.push({ ...next(from), bytes: begun[which].subarray(0, from.at) });
        begun[which] = begun[which].subarray(from.at);
      }
    } catch (error) {
      if (!(error instanceof UnfinishedMessage)) throw error;
    }
    return messages;
  }
}
