/** Names of files as text. A file system takes any bytes for a name; pages, tables and commands do not. */
import { isUtf8 } from 'node:buffer';

/**
 * The name in a form that can be shown and typed. Bytes that are not UTF-8 text, control characters, and a
 * `%` that would be read as an escape are written as in an address, `%E9`. Different names stay different.
 */
export function printableName(name: Buffer): string {
  let text = '';
  for (let at = 0; at < name.length;) {
    const character = characterAt(name, at);
    const isCode = /^%[0-9A-F]{2}/i.test(name.subarray(at, at + 3).toString('latin1'));
    const isPlain = character !== undefined && !isCode && !/[\p{Cc}\p{Zl}\p{Zp}]/u.test(character);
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
