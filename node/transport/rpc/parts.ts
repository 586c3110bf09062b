/** Helpers that RPC requests and responses share: log indexes and terms, and snapshot bytes as text. */
import type { Position } from '../../core/entry.ts';
import type { LogIndex } from '../../core/ids.ts';
import type { Append, Heartbeat, SnapshotChunk } from '../../core/messages.ts';
import { type Fields, MalformedLine } from './fields.ts';

/**
 * Maximum number of pending requests per peer and direction. Some requests never get a response, so the
 * oldest request is dropped when this limit is exceeded.
 */
export const maxRemembered = 1_024;

/**
 * Returns the `prevLogIndex` and `prevLogTerm` of a message. For a heartbeat, they refer to the last entry
 * sent to the peer, or are 0 if the leader has compacted that entry.
 */
export function previousOf(message: Append | Heartbeat): Position {
  if (message.kind === 'append') return message.previous;
  return message.sent.term === 0 ? { index: 0, term: 0 } : message.sent;
}

export function lastOf({ previous, entries }: Append): LogIndex {
  return previous.index + entries.length;
}

export function endOf({ offset, data }: SnapshotChunk): number {
  return offset + data.length;
}

export function readPosition(fields: Fields, name: string): Position {
  if (!fields.has(name)) return { index: 0, term: 0 };
  const position = fields.object(name);
  return { index: position.count('index'), term: position.count('term') };
}

/** Batch size for `String.fromCharCode`, which takes each character as a separate argument. */
const charactersAtOnce = 2 ** 13;

/** Encodes bytes as Latin-1 text, one character per byte. */
export function textOf(bytes: Uint8Array): string {
  let text = '';
  for (let at = 0; at < bytes.length; at += charactersAtOnce) {
    // Spreading a typed array is many times slower.
    text += Reflect.apply(String.fromCharCode, null, bytes.subarray(at, at + charactersAtOnce)) as string;
  }
  return text;
}

export function bytesOf(text: string): Uint8Array {
  const bytes = new Uint8Array(text.length);
  for (let at = 0; at < text.length; at += 1) {
    const byte = text.charCodeAt(at);
    if (byte > 0xff) throw new MalformedLine('expected characters up to U+00FF in data, one for each byte');
    bytes[at] = byte;
  }
  return bytes;
}
