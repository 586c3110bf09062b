/**
 * The text of a file that somebody saved: UTF-8, or UTF-16 with a byte-order mark. Bytes of any other encoding
 * would become other letters, or all the same one, so they are refused.
 */
import { packingOf } from './packing.ts';

/** The bytes are no text that can be read for certain. The message names the file, the line and the mend. */
export class TextError extends Error {
  override readonly name = 'TextError';
}

const newline = 0x0a;
const mend = 'Save the file as UTF-8';

/**
 * @param name of the file, for messages.
 * @throws TextError
 */
export function decodeText(bytes: Uint8Array, name: string): string {
  return new FileDecoder(name).decode(bytes, false);
}

/**
 * The text of a file of any length, in pieces. If the file was cut off in a character, that one is left out.
 * @throws TextError
 */
export async function* decodePieces(chunks: AsyncIterable<Uint8Array>, name: string): AsyncGenerator<string> {
  const decoder = new FileDecoder(name);
  for await (const chunk of chunks) yield decoder.decode(chunk, true);
}

class FileDecoder {
  readonly #name: string;
  #decoder: InstanceType<typeof TextDecoder> | undefined;
  /** Number of the line that goes on, counted from 1. */
  #line = 1;

  constructor(name: string) {
    this.#name = name;
  }

  /** @param stream whether more bytes may come, so that the last character need not be whole. */
  decode(bytes: Uint8Array, stream: boolean): string {
    const packing = this.#decoder === undefined ? packingOf(bytes) : undefined;
    if (packing !== undefined) {
      throw new TextError(
        `${this.#name} is no text: it is packed with ${packing.name}. Unpack it first, with "${packing.command}".`,
      );
    }
    this.#decoder ??= new TextDecoder(encodingOf(bytes), { fatal: true });
    const { encoding } = this.#decoder;
    const zero = encoding === 'utf-8' ? bytes.indexOf(0) : -1;
    if (zero !== -1) {
      const line = this.#line + bytes.subarray(0, zero).filter((byte) => byte === newline).length;
      throw new TextError(
        `${this.#name}: line ${line} has bytes that are 0, so this is no text, or one in UTF-16 or UTF-32 without a byte-order mark. ${mend}.`,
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
    // Files that were joined bring a mark each.
    return text.includes('\uFEFF') ? text.replaceAll(/(?<=\n)\uFEFF/g, '') : text;
  }

  #problemIn(bytes: Uint8Array, encoding: string): string {
    // The bytes may begin in the middle of a character, which is no fault.
    const first = encoding === 'utf-8' ? bytes.findIndex((byte) => (byte & 0xc0) !== 0x80) : 0;
    const text = new TextDecoder(encoding).decode(bytes.subarray(first));
    const line = this.#line + text.slice(0, Math.max(0, text.indexOf('\uFFFD'))).split('\n').length - 1;
    return `${this.#name}: line ${line} is not ${encoding.toUpperCase()} text. ${mend}; "iconv -f WINDOWS-1252 -t UTF-8" does so with a file from an old code page.`;
  }
}

function encodingOf([first, second, third, fourth]: Uint8Array): string {
  if (first === 0xfe && second === 0xff) return 'utf-16be';
  // With two zeros the mark is that of UTF-32.
  return first === 0xff && second === 0xfe && (third !== 0 || fourth !== 0) ? 'utf-16le' : 'utf-8';
}
