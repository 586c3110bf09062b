/** Binary encoding: little-endian numbers and length-prefixed strings. Runs in Node and in browsers. */
import { crc32cOfRange } from './crc32c.ts';

/** Thrown when bytes are not in the expected format. */
export class MalformedBytes extends Error {
  override readonly name: string = 'MalformedBytes';
}

/** The largest 48-bit number. Log indexes, terms and incarnations are encoded in 48 bits. */
export const maxUint48 = 2 ** 48 - 1;

/**
 * Size of the shared buffer from which small arrays are allocated. Allocating a separate buffer for each
 * small array would take longer than filling the array.
 */
const sharedBytes = 2 ** 13;
const smallBytesMax = sharedBytes / 2;
let shared = new ArrayBuffer(sharedBytes);
let sharedUntil = 0;

function allocate(length: number): Uint8Array {
  if (length > smallBytesMax) return new Uint8Array(length);
  if (sharedUntil + length > sharedBytes) {
    shared = new ArrayBuffer(sharedBytes);
    sharedUntil = 0;
  }
  const bytes = new Uint8Array(shared, sharedUntil, length);
  sharedUntil += length;
  return bytes;
}

const encoder = new TextEncoder();
const decoder = new TextDecoder('utf-8', { ignoreBOM: true });
/**
 * ASCII strings up to this length are converted by simple loops, which is faster than calling
 * `TextEncoder`.
 */
const shortTextMax = 32;

/** Scratch space for converting between a float64 and its bytes. */
const float = new Float64Array(1);
const floatBytes = new Uint8Array(float.buffer);

export class ByteWriter {
  #bytes: Uint8Array;
  #length = 0;

  constructor(capacity = 256) {
    this.#bytes = allocate(capacity);
  }

  get length(): number {
    return this.#length;
  }

  u8(value: number): void {
    const at = this.reserve(1);
    this.#bytes[at] = value;
  }

  u32(value: number): void {
    this.patchU32(this.reserve(4), value);
  }

  u48(value: number): void {
    this.u32(value);
    const high = value / 2 ** 32;
    this.u8(high);
    this.u8(high >>> 8);
  }

  /** Writes a non-negative integer up to `Number.MAX_SAFE_INTEGER` as a float64. */
  u53(value: number): void {
    float[0] = value;
    this.raw(floatBytes);
  }

  bytes(value: Uint8Array): void {
    this.u32(value.length);
    this.raw(value);
  }

  /** Writes bytes without a length prefix. */
  raw(value: Uint8Array): void {
    const at = this.reserve(value.length);
    this.#bytes.set(value, at);
  }

  text(value: string): void {
    if (!isShortAscii(value)) {
      // Encoding in place saves a copy. A UTF-16 unit takes at most three bytes.
      const lengthAt = this.reserve(4 + 3 * value.length);
      const { written } = encoder.encodeInto(value, this.#bytes.subarray(lengthAt + 4));
      this.patchU32(lengthAt, written);
      this.#length = lengthAt + 4 + written;
      return;
    }
    this.u32(value.length);
    const at = this.reserve(value.length);
    const bytes = this.#bytes;
    for (let i = 0; i < value.length; i += 1) bytes[at + i] = value.charCodeAt(i);
  }

  /** Overwrites four bytes that `reserve` set aside. */
  patchU32(at: number, value: number): void {
    const bytes = this.#bytes;
    bytes[at] = value;
    bytes[at + 1] = value >>> 8;
    bytes[at + 2] = value >>> 16;
    bytes[at + 3] = value >>> 24;
  }

  /** Returns the CRC-32C of a range of the written bytes. `previous` is the checksum to continue from. */
  checksum(from: number, to: number, previous = 0): number {
    return crc32cOfRange(this.#bytes, from, to, previous);
  }

  /** Discards the written bytes, so that the buffer can be used again. */
  clear(): void {
    this.#length = 0;
  }

  /** Returns all written bytes. The writer must not be used afterwards. */
  finish(): Uint8Array {
    return this.#bytes.subarray(0, this.#length);
  }

  /**
   * Reserves `length` bytes and returns their offset. This may reallocate `#bytes`, so call it before reading
   * that field.
   */
  reserve(length: number): number {
    const at = this.#length;
    const needed = at + length;
    if (needed > this.#bytes.length) {
      const larger = allocate(Math.max(needed, this.#bytes.length * 2));
      larger.set(this.#bytes.subarray(0, at));
      this.#bytes = larger;
    }
    this.#length = needed;
    return at;
  }
}

function isShortAscii(value: string): boolean {
  if (value.length > shortTextMax) return false;
  for (let i = 0; i < value.length; i += 1) if (value.charCodeAt(i) > 0x7f) return false;
  return true;
}

/** Reads what a `ByteWriter` wrote. Every method throws `MalformedBytes` if the input is truncated. */
export class ByteReader {
  readonly #bytes: Uint8Array;
  readonly #end: number;
  #at: number;

  /** Reads the bytes from offset `from` up to offset `to`. */
  constructor(bytes: Uint8Array, from = 0, to = bytes.length) {
    this.#bytes = bytes;
    this.#at = from;
    this.#end = to;
  }

  get remaining(): number {
    return this.#end - this.#at;
  }

  u8(): number {
    return this.#byte(this.#advance(1));
  }

  u16(): number {
    const at = this.#advance(2);
    return this.#byte(at) | (this.#byte(at + 1) << 8);
  }

  u32(): number {
    return this.u16() + this.u16() * 2 ** 16;
  }

  u48(): number {
    return this.u32() + this.u16() * 2 ** 32;
  }

  u53(): number {
    const at = this.#advance(8);
    for (let i = 0; i < 8; i += 1) floatBytes[i] = this.#byte(at + i);
    const value = float[0] ?? NaN;
    if (!Number.isSafeInteger(value) || value < 0) throw new MalformedBytes(`expected a count, saw ${value}`);
    return value;
  }

  /**
   * Reads a length-prefixed byte array. It is copied, so that it does not keep the whole message in memory.
   */
  bytes(): Uint8Array {
    const length = this.u32();
    const at = this.#advance(length);
    const copy = allocate(length);
    copy.set(this.#bytes.subarray(at, at + length));
    return copy;
  }

  text(): string {
    const length = this.u32();
    const at = this.#advance(length);
    return this.#shortAscii(at, length) ?? decoder.decode(this.#bytes.subarray(at, at + length));
  }

  /** Throws if unread bytes remain. */
  end(): void {
    if (this.remaining > 0) throw new MalformedBytes(`expected the end, ${this.remaining} bytes remain`);
  }

  #byte(at: number): number {
    return this.#bytes[at] ?? 0;
  }

  #shortAscii(at: number, length: number): string | null {
    if (length > shortTextMax) return null;
    let text = '';
    for (let i = at; i < at + length; i += 1) {
      const code = this.#byte(i);
      if (code > 0x7f) return null;
      text += String.fromCharCode(code);
    }
    return text;
  }

  #advance(length: number): number {
    if (length > this.remaining) {
      throw new MalformedBytes(`expected ${length} more bytes at byte ${this.#at}, ${this.remaining} remain`);
    }
    const at = this.#at;
    this.#at += length;
    return at;
  }
}
