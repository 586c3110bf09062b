/** The peer protocol of hashicorp/raft. On each connection, responses come in the order of the RPCs. */
import type { SecureContextOptions } from 'node:tls';
import type { NodeId } from '../../../formats/history/history.ts';
import type { RpcResponse, Call } from '../../../formats/history/rpc.ts';
import type { ParsedResponse, ParsedCall, Ends, PeerProtocol, ConnectionCodec } from '../peer-protocol.ts';
import { Messages } from './messages.ts';
import { UnfinishedMessage, Unpacker } from './msgpack.ts';

/** Selects hashicorp/raft's own TCP transport as the peer protocol. The server IDs must be the node names. */
export interface HashicorpRaft {
  readonly library: 'hashicorp-raft';
  /**
   * The byte that starts each Raft connection, if the system multiplexes several protocols on one port, as
   * rqlite does. With TLS, this is the first byte after the handshake.
   */
  readonly firstByte?: number | undefined;
  /** The certificates for the fake peers, if the connections are encrypted. */
  readonly tls?: Pick<SecureContextOptions, 'ca' | 'cert' | 'key'>;
  /** The unencrypted byte that precedes the TLS handshake, if the system sends one. */
  readonly byteBeforeTls?: number | undefined;
}

/** @param names each node's advertised address */
export function hashicorpRaft(
  names: ReadonlyMap<NodeId, string>,
  { firstByte, tls, byteBeforeTls }: HashicorpRaft,
): PeerProtocol {
  const messages = new Messages(names);
  return {
    respondsInOrder: true,
    tls,
    byteBeforeTls,
    // A decompressor may read past the end of the snapshot. The library never reuses such a connection.
    endsConnection: (call) => call.uncompressedSize !== undefined,
    greeting: firstByte === undefined ? Buffer.of() : Buffer.of(firstByte),
    open: (ends, hasBegun = false) => new Connection(ends, messages, hasBegun ? undefined : firstByte),
  };
}

interface OpenCall {
  readonly id: number;
  readonly call: Call;
  response?: Buffer;
}

class Connection implements ConnectionCodec {
  isOtherProtocol = false;
  readonly #ends: Ends;
  readonly #messages: Messages;
  /** The RPCs that have no response yet, oldest first. */
  readonly #open: OpenCall[] = [];
  /** The byte to send or expect before the first RPC. */
  #firstByte: number | undefined;
  /** The buffered bytes of an incomplete RPC and of an incomplete response. */
  readonly #partial = { calls: Buffer.of(), responses: Buffer.of() };
  #calls = 0;

  constructor(ends: Ends, messages: Messages, firstByte: number | undefined) {
    this.#ends = ends;
    this.#messages = messages;
    this.#firstByte = firstByte;
  }

  readCalls(bytes: Buffer): ParsedCall[] {
    const first = this.#partial.calls[0] ?? bytes[0];
    if (this.#firstByte !== undefined && first !== undefined)
      this.isOtherProtocol ||= first !== this.#firstByte;
    return this.#read('calls', bytes, (from) => {
      if (this.#firstByte !== undefined) from.bytes(1);
      const call = this.#messages.readCall(from, this.#ends.from);
      this.#firstByte = undefined;
      const id = ++this.#calls;
      this.#open.push({ id, call });
      return { id, call };
    });
  }

  readResponses(bytes: Buffer): ParsedResponse[] {
    return this.#read('responses', bytes, (from) => {
      const [oldest] = this.#open;
      if (oldest === undefined) throw new Error('a response arrived without a pending RPC');
      const response = this.#messages.readResponse(from, oldest.call, this.#ends.to);
      this.#open.shift();
      return { re: oldest.id, response };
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

  /**
   * Returns the bytes to send. Responses must be sent in the order of their RPCs. So if an earlier RPC has no
   * response yet, this response is held back and the buffer is empty. It is returned later, together with the
   * earlier response.
   */
  writeResponse(re: number, response: RpcResponse): Buffer {
    const open = this.#open.find(({ id }) => id === re);
    if (open !== undefined) open.response = this.#messages.writeResponse(this.#ends.to, open.call, response);
    const waiting = this.#open.findIndex((pending) => pending.response === undefined);
    const due = this.#open.splice(0, waiting < 0 ? this.#open.length : waiting);
    return Buffer.concat(due.flatMap((pending) => pending.response ?? []));
  }

  #read<Message>(which: 'calls' | 'responses', bytes: Buffer, next: (from: Unpacker) => Message) {
    if (this.isOtherProtocol) return [];
    const messages: (Message & { readonly bytes: Buffer })[] = [];
    const partial = this.#partial;
    partial[which] = Buffer.concat([partial[which], bytes]);
    try {
      while (partial[which].length > 0) {
        const from = new Unpacker(partial[which]);
        messages.push({ ...next(from), bytes: partial[which].subarray(0, from.at) });
        partial[which] = partial[which].subarray(from.at);
      }
    } catch (error) {
      if (!(error instanceof UnfinishedMessage)) throw error;
    }
    return messages;
  }
}
