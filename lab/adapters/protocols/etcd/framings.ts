/** The ways in which etcd frames consecutive messages in an HTTP body. */
import { types } from './messages.ts';
import { readEntry, readMessage, type RaftpbMessage } from './raftpb.ts';

const lengthBytes = 8;
/** The sender ID of keep-alive messages on a stream. */
export const keepAliveSender = '0';

/**
 * Parses the first frame in `bytes`, and returns its message and its size in bytes. Returns undefined if the
 * frame is incomplete. For a keep-alive frame, `message` is absent.
 */
export type Framing = (
  bytes: Buffer,
) => { readonly message?: RaftpbMessage; readonly size: number } | undefined;

/** The framing in which each message is prefixed with its length. */
export const lengthPrefixed: Framing = (bytes) => {
  const frame = frameAt(bytes, 0);
  if (frame === undefined) return undefined;
  const message = readMessage(frame.content);
  return message.from === keepAliveSender ? { size: frame.end } : { message, size: frame.end };
};

/** Returns the length-prefixed frame that starts at `from`, or undefined if it is incomplete. */
export function frameAt(bytes: Buffer, from: number): { content: Buffer; end: number } | undefined {
  if (bytes.length < from + lengthBytes) return undefined;
  const end = from + lengthBytes + Number(bytes.readBigUInt64BE(from));
  return end > bytes.length ? undefined : { content: bytes.subarray(from + lengthBytes, end), end };
}

export function frameOf(content: Buffer): Buffer {
  const length = Buffer.alloc(lengthBytes);
  length.writeBigUInt64BE(BigInt(content.length));
  return Buffer.concat([length, content]);
}

const kinds = { alive: 0, entries: 1, whole: 2 };

/**
 * Returns the framing of etcd's `msgapp` stream, which carries only appends. If an append starts where the
 * previous append ended, its frame contains only the entries and the commit index (`msgappv2_codec.go` of
 * etcd).
 */
export function appendsOnly(): Framing {
  let [term, last] = [0, 0];
  return (bytes) => {
    if (bytes.length === 0) return undefined;
    const kind = bytes[0];
    if (kind === kinds.alive) return { size: 1 };
    if (kind === kinds.whole) {
      const read = lengthPrefixed(bytes.subarray(1));
      if (read?.message === undefined) return undefined;
      ({ term } = read.message);
      last = read.message.index + read.message.entries.length;
      return { message: read.message, size: 1 + read.size };
    }
    if (kind !== kinds.entries) throw new Error('the msgapp stream contains an unknown frame type');
    let end = 1 + lengthBytes;
    if (bytes.length < end) return undefined;
    const contents: Buffer[] = [];
    for (let left = Number(bytes.readBigUInt64BE(1)); left > 0; left -= 1) {
      const frame = frameAt(bytes, end);
      if (frame === undefined) return undefined;
      contents.push(frame.content);
      end = frame.end;
    }
    if (bytes.length < end + lengthBytes) return undefined;
    const entries = contents.map(readEntry);
    // This kind of frame omits the term and the previous log index, so derive both from the first entry. The
    // preceding frame also implies them, but that frame is unknown if parsing started in the middle of the
    // stream.
    const [first] = entries;
    if (first !== undefined) [term, last] = [first.term, first.index - 1];
    const fields = { type: types.app, term, logTerm: term, index: last, entries };
    last += entries.length;
    const message = readMessage(Buffer.of());
    const commit = Number(bytes.readBigUInt64BE(end));
    return { message: { ...message, ...fields, commit }, size: end + lengthBytes };
  };
}
