/** The forms in which a body has messages of etcd, one behind another. */
import { readEntry, readMessage, type Message } from './raftpb.ts';

const lengthBytes = 8;

/** Takes the first message from `bytes`; undefined unless it is whole. Some bytes are none, and only keep a stream open. */
export type Framing = (bytes: Buffer) => { readonly message?: Message; readonly size: number } | undefined;

/** Each message behind its length. */
export const afterLength: Framing = (bytes) => {
  const size = sizeAt(bytes, 0);
  if (size === undefined) return undefined;
  const message = readMessage(bytes.subarray(lengthBytes, size));
  return message.from === nobody ? { size } : { message, size };
};
const nobody = '0';

/** The place behind the part that begins at `from` with its length. */
function sizeAt(bytes: Buffer, from: number): number | undefined {
  if (bytes.length < from + lengthBytes) return undefined;
  const end = from + lengthBytes + Number(bytes.readBigUInt64BE(from));
  return end > bytes.length ? undefined : end;
}

const kinds = { alive: 0, entries: 1, whole: 2 };
const append = 3;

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
    if (bytes.length < 1 + lengthBytes) return undefined;
    const ends = [1 + lengthBytes];
    for (let left = Number(bytes.readBigUInt64BE(1)); left > 0; left -= 1) {
      const end = sizeAt(bytes, ends.at(-1) ?? 0);
      if (end === undefined) return undefined;
      ends.push(end);
    }
    const end = ends.at(-1) ?? 0;
    if (bytes.length < end + lengthBytes) return undefined;
    const entries = ends
      .slice(1)
      .map((to, at) => readEntry(bytes.subarray((ends[at] ?? 0) + lengthBytes, to)));
    // A reader that comes in the middle of the stream learns its place from the entries.
    const [first] = entries;
    if (first !== undefined) [term, last] = [first.term, first.index - 1];
    const fields = { type: append, term, logTerm: term, index: last, entries };
    last += entries.length;
    const message = readMessage(Buffer.of());
    const commit = Number(bytes.readBigUInt64BE(end));
    return { message: { ...message, ...fields, commit }, size: end + lengthBytes };
  };
}
