/** Combinators for binary formats. One definition provides both the encoder and the decoder. */
import { ByteReader, ByteWriter, MalformedBytes } from './bytes.ts';

export interface Format<Value> {
  readonly write: (writer: ByteWriter, value: Value) => void;
  /** @throws MalformedBytes */
  readonly read: (reader: ByteReader) => Value;
}

export const u32: Format<number> = { write: (to, value) => to.u32(value), read: (from) => from.u32() };
export const u48: Format<number> = { write: (to, value) => to.u48(value), read: (from) => from.u48() };
export const text: Format<string> = { write: (to, value) => to.text(value), read: (from) => from.text() };
export const bytes: Format<Uint8Array> = {
  write: (to, value) => to.bytes(value),
  read: (from) => from.bytes(),
};

/** An enumeration, encoded as the value's index in `values`. `what` describes it in error messages. */
export function among<Value>(what: string, values: readonly Value[]): Format<Value> {
  return {
    write: (writer, value) => writer.u8(values.indexOf(value)),
    read(reader) {
      const code = reader.u8();
      const value = values[code];
      if (value === undefined) throw new MalformedBytes(`expected ${what}, saw ${code}`);
      return value;
    },
  };
}

export const flag = among('0 or 1', [false, true]);

export function optional<Value>(format: Format<Value>): Format<Value | null> {
  return {
    write(writer, value) {
      flag.write(writer, value !== null);
      if (value !== null) format.write(writer, value);
    },
    read: (reader) => (flag.read(reader) ? format.read(reader) : null),
  };
}

/**
 * A list, encoded as its length followed by its items.
 * @param bytesMin the minimum encoded size of an item. It lets the decoder reject a corrupt list length that
 * could otherwise cause a huge allocation.
 */
export function listOf<Item>(format: Format<Item>, bytesMin: number): Format<readonly Item[]> {
  return {
    write(writer, items) {
      writer.u32(items.length);
      for (const item of items) format.write(writer, item);
    },
    read(reader) {
      const length = reader.u32();
      if (length * bytesMin > reader.remaining)
        throw new MalformedBytes(`expected ${length} items, ${reader.remaining} bytes remain`);
      const items: Item[] = [];
      while (items.length < length) items.push(format.read(reader));
      return items;
    },
  };
}

/** Prefixes a value with a version string, so that data of another version is rejected instead of misread. */
export function versioned<Value>(version: string, format: Format<Value>): Format<Value> {
  return {
    write(writer, value) {
      writer.text(version);
      format.write(writer, value);
    },
    read(reader) {
      const actual = reader.text();
      if (actual !== version) throw new MalformedBytes(`expected ${version}, saw ${actual.slice(0, 32)}`);
      return format.read(reader);
    },
  };
}

type Fields<Value> = { readonly [Name in keyof Value]: Format<Value[Name]> };

/** An object, encoded field by field in the order of `fields`. */
export function record<Value extends object>(fields: Fields<Value>): Format<Value> {
  const inOrder = new FieldsInOrder(fields);
  return {
    write: (writer, value) => inOrder.write(writer, value),
    read: (reader) => inOrder.read(reader, {}) as Value,
  };
}

/** A tagged union, encoded as the index of its kind in `kinds`, followed by its other fields. */
export function oneOf<Value extends { readonly kind: string }>(
  what: string,
  kinds: { readonly [Kind in Value['kind']]: Fields<Omit<Extract<Value, { kind: Kind }>, 'kind'>> },
): Format<Value> {
  const names = Object.keys(kinds);
  const formats = Object.values<object>(kinds).map((fields) => new FieldsInOrder(fields));
  return {
    write(writer, value) {
      const code = names.indexOf(value.kind);
      writer.u8(code);
      formats[code]?.write(writer, value);
    },
    read(reader) {
      const code = reader.u8();
      const format = formats[code];
      if (format === undefined) throw new MalformedBytes(`expected the kind of ${what}, saw ${code}`);
      return format.read(reader, { kind: names[code] }) as Value;
    },
  };
}

class FieldsInOrder {
  readonly #fields: readonly { readonly name: string; readonly format: Format<unknown> }[];

  constructor(fields: object) {
    this.#fields = Object.entries(fields as Record<string, Format<unknown>>).map(([name, format]) => ({
      name,
      format,
    }));
  }

  write(writer: ByteWriter, value: object): void {
    for (const { name, format } of this.#fields) format.write(writer, value[name as keyof typeof value]);
  }

  /** Reads the fields into `value`. */
  read(reader: ByteReader, value: Record<string, unknown>): object {
    for (const { name, format } of this.#fields) value[name] = format.read(reader);
    return value;
  }
}

/** @param capacity initial buffer size in bytes. */
export function encode<Value>({ write }: Format<Value>, value: Value, capacity = 256): Uint8Array {
  const writer = new ByteWriter(capacity);
  write(writer, value);
  return writer.finish();
}

/** @throws MalformedBytes unless the bytes between the offsets `from` and `to` contain exactly one value. */
export function decode<Value>(
  { read }: Format<Value>,
  bytes: Uint8Array,
  from = 0,
  to = bytes.length,
): Value {
  const reader = new ByteReader(bytes, from, to);
  const value = read(reader);
  reader.end();
  return value;
}
