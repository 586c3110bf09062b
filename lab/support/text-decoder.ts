import { getBOMEncoding } from '@exodus/bytes/encoding-lite.js';

export class NotText extends Error {
  override readonly name = 'NotText';

  constructor(file: string) {
    super(`${file} is not UTF-8 text. Save it as UTF-8, or unpack it if it is compressed.`);
  }
}

/** @throws NotText at invalid bytes, because replacing them could make different values equal, and at a NUL. */
export type Decode = (bytes: Uint8Array, options?: { readonly stream: boolean }) => string;

/** Returns the decoder for a file that begins with these bytes: UTF-8, or UTF-16 after a byte-order mark. */
export function textDecoderFor(file: string, start: Uint8Array): Decode {
  const decoder = new TextDecoder(getBOMEncoding(start) ?? 'utf-8', { fatal: true });
  return (bytes, options) => {
    let text;
    try {
      text = decoder.decode(bytes, options);
    } catch {
      throw new NotText(file);
    }
    if (text.includes('\0')) throw new NotText(file);
    return text;
  };
}
