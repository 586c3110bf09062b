/**
 * Reads and writes the messages of hashicorp/raft. The library uses the old MessagePack format, in which a string may
 * hold any bytes. `@msgpack/msgpack` reads such strings, but cannot write them.
 * https://github.com/msgpack/msgpack/blob/master/spec-old.md
 */
import { Decoder } from '@msgpack/msgpack';

export type PackedValue = null | boolean | number | Uint8Array | readonly PackedValue[] | PackedFields;

export interface PackedFields {
  readonly [name: string]: PackedValue;
}

/** Thrown if the input ends in the middle of a message. */
export class UnfinishedMessage extends Error {
  override readonly name = 'UnfinishedMessage';
}

export class Unpacker {
  readonly #bytes: Buffer;
  /** The number of bytes that were read. */
  at = 0;

  constructor(bytes: Buffer) {
    this.#bytes = bytes;
  }

  /** The bytes that have not been read. */
  get rest(): Buffer {
    return this.#bytes.subarray(this.at);
  }

  bytes(length: number): Buffer {
    const from = this.at;
    if (from + length > this.#bytes.length) throw new UnfinishedMessage();
    this.at += length;
    return this.#bytes.subarray(from, this.at);
  }

  byte(): number {
    return this.bytes(1).readUInt8();
  }

  fields(): PackedFields {
    const value = this.#value() ?? {};
    if (typeof value !== 'object' || ArrayBuffer.isView(value) || isList(value))
      throw new Error('a message is not a MessagePack map');
    return value;
  }

  text(): string {
    return Buffer.from(this.#value() as Uint8Array).toString();
  }

  #value(): PackedValue {
    const decoder = new Decoder({ rawStrings: true });
    try {
      for (const value of decoder.decodeMulti(this.rest)) {
        // A snapshot's bytes follow its request, and only this private field says where a value has ended.
        this.at += (decoder as unknown as { readonly pos: number }).pos;
        return value as PackedValue;
      }
    } catch (error) {
      if (!(error instanceof RangeError)) throw error;
    }
    throw new UnfinishedMessage();
  }
}

export function pack(value: PackedValue): Buffer {
  if (value === null) return Buffer.of(0xc0);
  if (typeof value === 'boolean') return Buffer.of(value ? 0xc3 : 0xc2);
  if (typeof value === 'number') {
    const bytes = Buffer.alloc(9, 0xcf);
    bytes.writeBigUInt64BE(BigInt(value), 1);
    return bytes;
  }
  if (ArrayBuffer.isView(value)) return Buffer.concat([head(0xdb, value.length), value]);
  if (isList(value)) return Buffer.concat([head(0xdd, value.length), ...value.map(pack)]);
  const fields = Object.entries(value);
  return Buffer.concat([
    head(0xdf, fields.length),
    ...fields.flatMap(([name, field]) => [pack(Buffer.from(name)), pack(field)]),
  ]);
}

const isList = (value: readonly PackedValue[] | PackedFields): value is readonly PackedValue[] =>
  Array.isArray(value);

/**
 * Returns a MessagePack header: the type byte `kind` and a 32-bit length. Shorter forms exist, but this one
 * is valid for every length.
 */
function head(kind: number, length: number): Buffer {
  const bytes = Buffer.alloc(5, kind);
  bytes.writeUInt32BE(length, 1);
  return bytes;
}
