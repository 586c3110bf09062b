/**
 * Turns the messages of one incarnation of the reference node into payloads, and back. With `usesRpc`, they pass through
 * the codec of `docs/reference/rpc.md`, as those of a real node do with `RAFT_RPC=on`. A node then receives only what its
 * codec decodes, so the capture is complete however the network delays or repeats them.
 */
import { entryBytes, type Entry } from '@raft-lab/node/core/entry.ts';
import type { Message } from '@raft-lab/node/core/messages.ts';
import { RpcCodec } from '@raft-lab/node/transport/rpc/codec.ts';
import { MalformedLine } from '@raft-lab/node/transport/rpc/fields.ts';
import type { NodeId } from '../../formats/history/history.ts';
import { isCall } from '../../formats/history/rpc.ts';
import type { NodeInput } from '../cluster/node-process.ts';
import { PeerLine, type Payload } from '../cluster/peer-message.ts';

export type PeerInput = Extract<NodeInput, { readonly kind: 'request' | 'response' }>;

/** Approximate size of a message, excluding entries and snapshot data. */
const messageBytes = 48;

export class ReferenceTransport {
  readonly #id: NodeId;
  readonly #codecs = new Map<NodeId, RpcCodec>();

  constructor(id: NodeId) {
    this.#id = id;
  }

  /** Returns one message or request, or any number of responses. */
  encode(to: NodeId, core: Message, usesRpc: boolean): Payload[] {
    const bytes = bytesOf(core);
    // Raft tolerates duplicates of its own messages. With two copies of a forwarded client request, however, the leader
    // could accept one and reject the other, and the client would get an error for a write that took effect.
    const mayDuplicate = core.kind !== 'forward';
    if (!usesRpc) return [{ bytes, core, mayDuplicate }];
    return this.#codecOf(to)
      .outgoing(core)
      .map((fields) => {
        const line = PeerLine.ofFields(fields);
        if ('re' in fields) return { bytes, core, mayDuplicate, line, re: fields.re };
        const isResent = isCall(fields.type) && !('pre' in core && core.pre);
        return { bytes, core, mayDuplicate, line, resendKey: isResent ? core.kind : undefined };
      });
  }

  decode(input: PeerInput): readonly Message[] {
    const { line, core } = input.payload ?? {};
    if (line === undefined) return core === undefined ? [] : [core];
    // A request gets the simulator's ID, because a peer reuses its own after a restart.
    const fields =
      input.kind === 'request'
        ? { ...line.fields, id: input.id }
        : { ...line.fields, re: input.request.line?.fields.id };
    return decodeLine(this.#codecOf(input.peer), fields);
  }

  /** Discards the open requests of a peer. */
  disconnect(peer: NodeId): void {
    this.#codecs.get(peer)?.incomingCalls.ended();
  }

  #codecOf(peer: NodeId): RpcCodec {
    const codec = this.#codecs.get(peer) ?? new RpcCodec(this.#id);
    this.#codecs.set(peer, codec);
    return codec;
  }
}

/** A malformed line is ignored here, whereas a real node would close the connection. */
export function decodeLine(codec: RpcCodec, line: object): readonly Message[] {
  try {
    return codec.incoming(line);
  } catch (error) {
    if (!(error instanceof MalformedLine)) throw error;
    return [];
  }
}

function bytesOf(message: Message): number {
  switch (message.kind) {
    case 'append':
      return message.entries.reduce((sum: number, entry: Entry) => sum + entryBytes(entry), messageBytes);
    case 'snapshot-chunk':
      return messageBytes + message.data.length;
    case 'forward':
      return messageBytes + message.command.length;
    default:
      return messageBytes;
  }
}
