/**
 * Decodes a text file in UTF-8, or in UTF-16 with a byte-order mark. Other encodings are rejected, because
 * their characters would be decoded incorrectly. Different characters could even become the same replacement
 * character, which would make different values equal.
 */
import { packingOf } from './packing.ts';

/** The bytes cannot be decoded reliably. The message names the file, the line and the fix. */
export class TextError extends Error {
  override readonly name = 'TextError';
}

const newline = 0x0a;
const fix = 'Save the file as UTF-8';

/**
 * @param name the file name, for error messages.
 * @throws TextError if the bytes are not valid UTF-8 or UTF-16.
 */
export function decodeText(bytes: Uint8Array, name: string): string {
  return new FileDecoder(name).decode(bytes, false);
}

/**
 * Decodes a file of any length in chunks. A truncated last character is dropped.
 * @throws TextError if the bytes are not valid UTF-8 or UTF-16.
 */
export async function* decodeChunks(chunks: AsyncIterable<Uint8Array>, name: string): AsyncGenerator<string> {
  const decoder = new FileDecoder(name);
  for await (const chunk of chunks) yield decoder.decode(chunk, true);
}

class FileDecoder {
  readonly #name: string;
  #decoder: InstanceType<typeof TextDecoder> | undefined;
  /** The current line number, starting at 1. */
  #line = 1;

  constructor(name: string) {
    this.#name = name;
  }

  /** @param stream whether more bytes may follow, in which case the last character may be incomplete. */
  decode(bytes: Uint8Array, stream: boolean): string {
    const packing = this.#decoder === undefined ? packingOf(bytes) : undefined;
    if (packing !== undefined) {
      throw new TextError(
        `${this.#name} is not a text file: it is packed with ${packing.name}. Unpack it first, with "${packing.command}".`,
      );
    }
    this.#decoder ??= new TextDecoder(encodingOf(bytes), { fatal: true });
    const { encoding } = this.#decoder;
    const zero = encoding === 'utf-8' ? bytes.indexOf(0) : -1;
    if (zero !== -1) {
      const line = this.#line + bytes.subarray(0, zero).filter((byte) => byte === newline).length;
      throw new TextError(
        `${this.#name}: line ${line} contains NUL bytes, so the file is binary, or is UTF-16 or UTF-32 without a byte-order mark. ${fix}.`,
      );
    }
    let text: string;
    try {
      text = this.#decoder.decode(bytes, { stream });
    } catch (error) {
      const isTooLong = !String(error).startsWith('TypeError');
      throw new TextError(
        isTooLong
          ? `${this.#name} is too long to be read at once: it has ${bytes.length} bytes.`
          : this.#problemIn(bytes, encoding),
      );
    }
    for (let at = text.indexOf('\n'); at !== -1; at = text.indexOf('\n', at + 1)) this.#line++;
    // If several files were concatenated, each may start with its own byte-order mark, so remove those marks.
    return text.includes('\uFEFF') ? text.replaceAll(/(?<=\n)\uFEFF/g, '') : text;
  }

  #problemIn(bytes: Uint8Array, encoding: string): string {
    // A chunk may start in the middle of a character, which is not an error.
    const first = encoding === 'utf-8' ? bytes.findIndex((byte) => (byte & 0xc0) !== 0x80) : 0;
    const text = new TextDecoder(encoding).decode(bytes.subarray(first));
    const line = this.#line + text.slice(0, Math.max(0, text.indexOf('\uFFFD'))).split('\n').length - 1;
    return `${this.#name}: line ${line} is not ${encoding.toUpperCase()} text. ${fix}; "iconv -f WINDOWS-1252 -t UTF-8" converts a file from a legacy code page.`;
  }
}

function encodingOf([first, second, third, fourth]: Uint8Array): string {
  if (first === 0xfe && second === 0xff) return 'utf-16be';
  // FF FE marks UTF-16LE, unless two zero bytes follow. FF FE 00 00 is the byte-order mark of UTF-32.
  return first === 0xff && second === 0xfe && (third !== 0 || fourth !== 0) ? 'utf-16le' : 'utf-8';
}
