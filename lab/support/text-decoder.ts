import { getBOMEncoding } from '@exodus/bytes/encoding-lite.js';

/**
 * Returns the decoder for a file that begins with these bytes: UTF-8, or UTF-16 after a byte-order mark. It throws a
 * `TypeError` at invalid bytes, because replacing them could make different values equal.
 */
export function textDecoderFor(start: Uint8Array): InstanceType<typeof TextDecoder> {
  return new TextDecoder(getBOMEncoding(start) ?? 'utf-8', { fatal: true });
}

export function notText(file: string): string {
  return `${file} is not UTF-8 text. Save it as UTF-8, or unpack it if it is compressed.`;
}
