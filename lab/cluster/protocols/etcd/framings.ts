/** The forms in which a body has messages of etcd, one behind another. */
import { types } from './messages.ts';
import { readEntry, readMessage, type Message } from './raftpb.ts';

const lengthBytes = 8;
/** The sender of messages that only keep a stream open. */
export const nobody = '0';

/** Takes the first message from `bytes`; undefined unless it is whole. Some bytes are none, and only keep a stream open. */
export type Framing = (bytes: Buffer) => { readonly message?: Message; readonly size: number } | undefined;

/** Each message behind its length. */
export const afterLength: Framing = (bytes) => {
  const frame = frameAt(bytes, 0);
  if (frame === undefined) return undefined;
  const message = readMessage(frame.content);
  return message.from === nobody ? { size: frame.end } : { message, size: frame.end };
};

/** A frame is a length and so many bytes. Undefined unless the one that begins at `from` is whole. */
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
 * The stream that has nothing but appends. One that follows on the append before has only its entries and the commit
 * index (`msgappv2_codec.go` of etcd).
 */
export function appendsOnly(): Framing {
  let [term, last] = [0, 0];
  return (bytes) => {
    if (bytes.length === 0) return undefined;
    const kind = bytes[0];
    if (kind === kinds.alive) return { size: 1 };
    if (kind === kinds.whole) {
      const read = afterLength(bytes.subarray(1));
      if (read?.message === undefined) return undefined;
      ({ term } = read.message);
      last = read.message.index + read.message.entries.length;
      return { message: read.message, size: 1 + read.size };
    }
    if (kind !== kinds.entries) throw new Error('a stream of appends has something else');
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
    // A reader that comes in the middle of the stream learns its place from the entries.
    const [first] = entries;
    if (first !== undefined) [term, last] = [first.term, first.index - 1];
    const fields = { type: types.app, term, logTerm: term, index: last, entries };
    last += entries.length;
    const message = readMessage(Buffer.of());
    const commit = Number(bytes.readBigUInt64BE(end));
    return { message: { ...message, ...fields, commit }, size: end + lengthBytes };
  };
}
