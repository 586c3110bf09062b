/**
 * One connection between two members of etcd. The one that dialled asks for a stream, on which the other sends messages as
 * long as it lasts, or sends messages of its own, each in a request.
 */
import { afterLength, appendsOnly, type Framing } from './framings.ts';
import { HttpReader, type BodyReader } from './http-reader.ts';
import { readMessage, type Message } from './raftpb.ts';

export class MemberConnection {
  /** The forms of the answers that are still to come; undefined for one without messages. */
  readonly #answerFramings: (Framing | undefined)[] = [];
  readonly #readers = {
    request: new HttpReader((head) => {
      this.#answerFramings.push(streamOf(head));
      const framing = framingOf(head);
      return framing && this.#bodyReader(framing);
    }),
    answer: new HttpReader((head) => {
      const framing = this.#answerFramings.shift();
      return framing && head.startsWith('HTTP/1.1 200 ') ? this.#bodyReader(framing) : undefined;
    }),
  };
  #messages: Message[] = [];

  /** @returns the messages that end in these bytes */
  read(side: 'request' | 'answer', bytes: Buffer): readonly Message[] {
    this.#messages = [];
    this.#readers[side].push(bytes);
    return this.#messages;
  }

  #bodyReader(framing: Framing): BodyReader {
    let rest = Buffer.of();
    return (piece) => {
      rest = Buffer.concat([rest, piece]);
      while (rest.length > 0) {
        const first = framing(rest);
        if (first === undefined) return;
        rest = rest.subarray(first.size);
        if (first.message !== undefined) this.#messages.push(first.message);
      }
    };
  }
}

function streamOf(head: string): Framing | undefined {
  const [, stream] = /^GET \/raft\/stream\/(message|msgapp)\//.exec(head) ?? [];
  return stream === undefined ? undefined : stream === 'message' ? afterLength : appendsOnly();
}

function framingOf(head: string): Framing | undefined {
  if (head.startsWith('POST /raft ')) {
    const size = Number(/^content-length: *(\d+)/im.exec(head)?.[1] ?? 0);
    return (bytes) => (bytes.length < size ? undefined : { message: readMessage(bytes), size });
  }
  if (!head.startsWith('POST /raft/snapshot ')) return undefined;
  // The database follows the message, and is not read.
  let isRead = false;
  return (bytes) => {
    const read = isRead ? { size: bytes.length } : afterLength(bytes);
    isRead ||= read !== undefined;
    return read;
  };
}
