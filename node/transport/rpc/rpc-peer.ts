/**
 * The connections to one peer in the protocol of `docs/reference/rpc.md`. Each side dials its own connection for its
 * requests.
 */
import type { Socket } from 'node:net';
import type { NodeId } from '../../core/ids.ts';
import type { Message } from '../../core/messages.ts';
import { Dialler, maxWaitingBytes } from '../dialler.ts';
import type { Address } from '../transport.ts';
import { RpcCodec } from './codec.ts';
import { Fields, MalformedLine } from './fields.ts';
import { LineReader } from './line-reader.ts';
import type { RpcLine } from './lines.ts';

/**
 * Response timeout, in units of `beatMs`. A faulty link can drop bytes without closing, so a connection that
 * delivers no response for this long is replaced. The limit is generous, because a correct peer can respond
 * late or skip some requests.
 */
const silentBeats = 60;

export class RpcPeer {
  readonly #codec: RpcCodec;
  readonly #dialler: Dialler;
  readonly #onMessages: (messages: readonly Message[]) => void;
  #reader = new LineReader();
  /** The latest incoming connection from the peer. */
  #peerSocket: Socket | null = null;
  /**
   * How long this node has been waiting for a response without receiving any data, in units of `beatMs`. Null
   * if no response is expected.
   */
  #beatsOfSilence: number | null = null;

  constructor(self: NodeId, address: Address, onMessages: (messages: readonly Message[]) => void) {
    this.#codec = new RpcCodec(self);
    this.#onMessages = onMessages;
    this.#dialler = new Dialler(address, {
      onOpen: () => {
        this.#reader = new LineReader();
        this.#beatsOfSilence = null;
      },
      onData: (chunk) => {
        this.#beatsOfSilence = null;
        for (const line of this.#reader.push(chunk))
          onMessages(this.#codec.outgoingCalls.response(fieldsOf(line)));
      },
      onEnd: () => this.#codec.outgoingCalls.ended(),
    });
  }

  /**
   * Sends each message as an RPC request or response. The requests are sent together or not at all. Returns
   * false if they could not be sent.
   */
  send(messages: readonly Message[]): boolean {
    const requests: RpcLine[] = [];
    const responses: RpcLine[] = [];
    for (const message of messages) {
      for (const line of this.#codec.outgoing(message)) ('type' in line ? requests : responses).push(line);
    }
    write(this.#peerSocket, responses);
    if (requests.length === 0) return true;
    if (this.#dialler.socket === null) this.#codec.outgoingCalls.ended();
    if (!write(this.#dialler.socket, requests)) return false;
    if (requests.some(expectsResponse)) this.#beatsOfSilence ??= 0;
    return true;
  }

  /** Advances the redial and response timers. Called every `beatMs`. */
  beat(): void {
    if (this.#dialler.socket === null) this.#dialler.beat();
    else if (this.#beatsOfSilence !== null) {
      this.#beatsOfSilence += 1;
      if (this.#beatsOfSilence >= silentBeats) this.#dialler.replace();
    }
  }

  /**
   * Handles a request from an incoming connection of the peer.
   * @throws MalformedLine
   */
  request(socket: Socket, fields: Fields): void {
    if (this.#peerSocket !== socket) {
      // The peer has opened a new connection, and no longer reads responses on the previous one. Close the
      // previous connection, and forget the requests that arrived on it.
      this.#peerSocket?.destroy();
      this.#peerSocket = socket;
      this.#codec.incomingCalls.ended();
    }
    this.#onMessages(this.#codec.incomingCalls.request(fields));
  }

  close(): void {
    this.#dialler.close();
  }
}

/** @throws MalformedLine */
export function fieldsOf(line: string): Fields {
  try {
    return new Fields(JSON.parse(line));
  } catch (error) {
    throw error instanceof SyntaxError ? new MalformedLine('expected a line of JSON') : error;
  }
}

/** Returns false if there is no connection or its send buffer is full. */
function write(socket: Socket | null, lines: readonly RpcLine[]): boolean {
  if (socket === null || socket.destroyed || socket.writableLength > maxWaitingBytes) return false;
  if (lines.length > 0) socket.write(lines.map((line) => `${JSON.stringify(line)}\n`).join(''));
  return true;
}

/** Whether a correct peer responds to this request promptly. */
function expectsResponse(line: RpcLine): boolean {
  return (
    'type' in line && ['AppendEntries', 'InstallSnapshot', 'RequestVote', 'ReadIndex'].includes(line.type)
  );
}
