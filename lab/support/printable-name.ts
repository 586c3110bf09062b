/** Converts file names to text. A file name can contain any bytes, but pages, tables and commands cannot. */
import { isUtf8 } from 'node:buffer';

/**
 * Returns a form of a file name that can be shown and typed. Invalid UTF-8 and control characters are
 * percent-encoded, as in `%E9`. A literal `%` before two hex digits is encoded too, so that different names
 * give different results.
 */
export function printableName(name: Buffer): string {
  let text = '';
  for (let at = 0; at < name.length;) {
    const character = characterAt(name, at);
    const looksEscaped = /^%[0-9A-F]{2}/i.test(name.subarray(at, at + 3).toString('latin1'));
    const isPlain = character !== undefined && !looksEscaped && !/[\p{Cc}\p{Zl}\p{Zp}]/u.test(character);
    text += isPlain ? character : `%${name.toString('hex', at, at + 1).toUpperCase()}`;
    at += isPlain ? Buffer.byteLength(character) : 1;
  }
  return text;
}

const characterBytesMax = 4;

function characterAt(name: Buffer, at: number): string | undefined {
  for (let length = 1; length <= characterBytesMax; length += 1) {
    const bytes = name.subarray(at, at + length);
    if (bytes.length === length && isUtf8(bytes)) return bytes.toString('utf8');
  }
  return undefined;
}
