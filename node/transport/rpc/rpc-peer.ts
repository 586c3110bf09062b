/** One peer that speaks `docs/rpc.md`: a connection for this node's requests, and one for the peer's. */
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
 * A link can swallow bytes without closing: a connection is replaced if requests were sent on it and nothing
 * was answered for this number of beats. Peers may answer late, and need not answer all.
 */
const silentBeats = 60;

export class RpcPeer {
  readonly #codec: RpcCodec;
  readonly #dialler: Dialler;
  readonly #onMessages: (messages: readonly Message[]) => void;
  #reader = new LineReader();
  /** The latest connection that the peer dialled. */
  #peerSocket: Socket | null = null;
  /** Since a request was sent and nothing has come back; null if nothing is awaited. */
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
          onMessages(this.#codec.outgoingCalls.answer(fieldsOf(line)));
      },
      onEnd: () => this.#codec.outgoingCalls.ended(),
    });
  }

  /** Returns false if requests among the messages were not sent; then none of them was. */
  send(messages: readonly Message[]): boolean {
    const requests: RpcLine[] = [];
    const answers: RpcLine[] = [];
    for (const message of messages) {
      for (const line of this.#codec.outgoing(message)) ('type' in line ? requests : answers).push(line);
    }
    write(this.#peerSocket, answers);
    if (requests.length === 0) return true;
    if (this.#dialler.socket === null) this.#codec.outgoingCalls.ended();
    if (!write(this.#dialler.socket, requests)) return false;
    if (requests.some(isAnswered)) this.#beatsOfSilence ??= 0;
    return true;
  }

  /** One beat went by. */
  beat(): void {
    if (this.#dialler.socket === null) this.#dialler.beat();
    else if (this.#beatsOfSilence !== null) {
      this.#beatsOfSilence += 1;
      if (this.#beatsOfSilence >= silentBeats) this.#dialler.replace();
    }
  }

  /**
   * Takes in a request that came on a connection which the peer dialled.
   * @throws MalformedLine
   */
  request(socket: Socket, fields: Fields): void {
    if (this.#peerSocket !== socket) {
      // A peer has one connection for its requests. The answers on an earlier one would go nowhere.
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

/** Returns false if there is no connection, or too much waits in it. */
function write(socket: Socket | null, lines: readonly RpcLine[]): boolean {
  if (socket === null || socket.destroyed || socket.writableLength > maxWaitingBytes) return false;
  if (lines.length > 0) socket.write(lines.map((line) => `${JSON.stringify(line)}\n`).join(''));
  return true;
}

/** Whether a right peer answers this request soon. */
function isAnswered(line: RpcLine): boolean {
  return (
    'type' in line && ['AppendEntries', 'InstallSnapshot', 'RequestVote', 'ReadIndex'].includes(line.type)
  );
}
