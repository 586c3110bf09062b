/**
 * Parses one connection between two etcd members. The member that opened the connection uses it in one of two
 * ways. It receives messages by requesting a long-lived stream, or it sends messages with one POST request
 * each.
 */
import { lengthPrefixed, appendsOnly, type Framing } from './framings.ts';
import { httpReader, type BodyReader, type HttpHead } from './http-reader.ts';
import { readMessage, type RaftpbMessage } from './raftpb.ts';

export class MemberConnection {
  /**
   * For each HTTP request that has no response yet, the framing that its response will use. Undefined if the
   * response will carry no Raft messages.
   */
  readonly #responseFramings: (Framing | undefined)[] = [];
  readonly #readers = {
    request: httpReader('REQUEST', (head) => {
      this.#responseFramings.push(streamOf(head));
      const framing = framingOf(head);
      return framing && this.#bodyReader(framing);
    }),
    response: httpReader('RESPONSE', ({ start }) => {
      const framing = this.#responseFramings.shift();
      return framing && start === '200' ? this.#bodyReader(framing) : undefined;
    }),
  };
  #messages: RaftpbMessage[] = [];

  /** Parses the next bytes of one direction, and returns the Raft messages that are now complete. */
  read(side: 'request' | 'response', bytes: Buffer): readonly RaftpbMessage[] {
    this.#messages = [];
    this.#readers[side](bytes);
    return this.#messages;
  }

  #bodyReader(framing: Framing): BodyReader {
    let rest = Buffer.of();
    return (chunk) => {
      rest = Buffer.concat([rest, chunk]);
      while (rest.length > 0) {
        const first = framing(rest);
        if (first === undefined) return;
        rest = rest.subarray(first.size);
        if (first.message !== undefined) this.#messages.push(first.message);
      }
    };
  }
}

function streamOf({ start }: HttpHead): Framing | undefined {
  const [, stream] = /^GET \/raft\/stream\/(message|msgapp)\//.exec(start) ?? [];
  return stream === undefined ? undefined : stream === 'message' ? lengthPrefixed : appendsOnly();
}

function framingOf({ start, contentLength: size }: HttpHead): Framing | undefined {
  if (start === 'POST /raft')
    return (bytes) => (bytes.length < size ? undefined : { message: readMessage(bytes), size });
  if (start !== 'POST /raft/snapshot') return undefined;
  // A snapshot request has one Raft message, followed by etcd's database file. Skip the file.
  let isRead = false;
  return (bytes) => {
    const read = isRead ? { size: bytes.length } : lengthPrefixed(bytes);
    isRead ||= read !== undefined;
    return read;
  };
}
