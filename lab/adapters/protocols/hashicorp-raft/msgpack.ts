/**
 * The subset of MessagePack that hashicorp/raft sends. hashicorp/raft uses the old MessagePack format, which
 * does not distinguish strings from binary data. The usual MessagePack packages would therefore decode log
 * entries as text and corrupt them.
 * https://github.com/msgpack/msgpack/blob/master/spec.md
 */

export type PackedValue = null | boolean | number | Buffer | readonly PackedValue[] | PackedFields;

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

  natural(length: number): number {
    const bytes = this.bytes(length);
    return length <= 6 ? bytes.readUIntBE(0, length) : Number(bytes.readBigUInt64BE());
  }

  fields(): PackedFields {
    const value = this.value() ?? {};
    if (typeof value !== 'object' || Buffer.isBuffer(value) || isList(value))
      throw new Error('a message is not a MessagePack map');
    return value;
  }

  text(): string {
    return (this.value() as Buffer).toString();
  }

  value(): PackedValue {
    const head = this.natural(1);
    if (head < 0x80) return head;
    if (head < 0x90) return this.#fields(head - 0x80);
    if (head < 0xa0) return this.#list(head - 0x90);
    if (head < 0xc0) return this.bytes(head - 0xa0);
    if (head >= 0xe0) return head - 0x100;
    // Each MessagePack type has several variants with consecutive codes. For example, the codes 0xd9, 0xda
    // and 0xdb start a string whose length field has 1, 2 and 4 bytes.
    if (head >= 0xde) return this.#fields(this.natural(2 << (head - 0xde)));
    if (head >= 0xdc) return this.#list(this.natural(2 << (head - 0xdc)));
    if (head >= 0xd9) return this.bytes(this.natural(1 << (head - 0xd9)));
    if (head >= 0xd4) return this.#extension(1 << (head - 0xd4));
    if (head >= 0xd0) return integer(this.bytes(1 << (head - 0xd0)));
    if (head >= 0xcc) return this.natural(1 << (head - 0xcc));
    if (head >= 0xca) return this.#float(4 << (head - 0xca));
    if (head >= 0xc7) return this.#extension(this.natural(1 << (head - 0xc7)));
    if (head >= 0xc4) return this.bytes(this.natural(1 << (head - 0xc4)));
    return head === 0xc0 ? null : head === 0xc3;
  }

  #list(length: number): PackedValue[] {
    return Array.from({ length }, () => this.value());
  }

  #fields(length: number): PackedFields {
    const named = Array.from({ length }, () => [this.text(), this.value()] as const);
    return Object.fromEntries(named);
  }

  #float(length: number): number {
    const bytes = this.bytes(length);
    return length === 4 ? bytes.readFloatBE() : bytes.readDoubleBE();
  }

  /**
   * Skips a MessagePack extension value, such as a timestamp, and its type byte. The lab needs no such
   * values.
   */
  #extension(length: number): null {
    this.bytes(1 + length);
    return null;
  }
}

const integer = (bytes: Buffer): number =>
  Number(BigInt.asIntN(8 * bytes.length, BigInt(`0x${bytes.toString('hex')}`)));

export function pack(value: PackedValue): Buffer {
  if (value === null) return Buffer.of(0xc0);
  if (typeof value === 'boolean') return Buffer.of(value ? 0xc3 : 0xc2);
  if (typeof value === 'number') {
    const bytes = Buffer.alloc(9, 0xcf);
    bytes.writeBigUInt64BE(BigInt(value), 1);
    return bytes;
  }
  if (Buffer.isBuffer(value)) return Buffer.concat([head(0xdb, value.length), value]);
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
