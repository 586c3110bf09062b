/** The parts of calls that requests and answers both need: places in the log, and the bytes of a snapshot as text. */
import type { Position } from '../../core/entry.ts';
import type { LogIndex } from '../../core/ids.ts';
import type { Append, Heartbeat, SnapshotChunk } from '../../core/messages.ts';
import { type Fields, MalformedLine } from './fields.ts';

/** Requests remembered for each peer and direction; some are never answered, and the oldest goes first. */
export const maxRemembered = 1_024;

/** The entry that comes before those of an append. A heartbeat says how far entries were sent, if it can. */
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

/** The number of characters that are made at once: each is an argument of a call. */
const charactersAtOnce = 2 ** 13;

/** One character for each byte. */
export function textOf(bytes: Uint8Array): string {
  let text = '';
  for (let at = 0; at < bytes.length; at += charactersAtOnce) {
    text += String.fromCharCode(...bytes.subarray(at, at + charactersAtOnce));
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
