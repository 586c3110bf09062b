import { describe, expect, test } from '@jest/globals';
import { ByteReader, ByteWriter, MalformedBytes } from './bytes.ts';
import { crc32c } from './crc32c.ts';
import { decode, flag, listOf, text } from './formats.ts';

describe('bytes', () => {
  test('reads back what was written, even when the writer grows at every step', () => {
    const writer = new ByteWriter(1);
    writer.u8(255);
    writer.u32(4_294_967_295);
    writer.u48(2 ** 48 - 1);
    writer.u53(Number.MAX_SAFE_INTEGER);
    writer.text('größer');
    writer.bytes(Buffer.alloc(10_000, 7));
    const reader = new ByteReader(writer.finish());
    expect(reader.u8()).toBe(255);
    expect(reader.u32()).toBe(4_294_967_295);
    expect(reader.u48()).toBe(2 ** 48 - 1);
    expect(reader.u53()).toBe(Number.MAX_SAFE_INTEGER);
    expect(reader.text()).toBe('größer');
    expect(reader.bytes()).toEqual(Buffer.alloc(10_000, 7));
    reader.end();
  });

  test('a reader and a checksum of a range see no byte outside it', () => {
    const writer = new ByteWriter();
    for (const word of ['before', 'inside', 'after']) writer.text(word);
    const bytes = writer.finish();
    expect(decode(text, bytes, 10, 20)).toBe('inside');
    expect(() => decode(text, bytes, 10, 19)).toThrow(MalformedBytes);
    expect(writer.checksum(10, 20)).toBe(crc32c(bytes.slice(10, 20)));
  });

  test('rejects truncated input, trailing bytes and invalid values', () => {
    const writer = new ByteWriter();
    writer.text('hello');
    const bytes = writer.finish();
    for (let length = 0; length < bytes.length; length += 1) {
      expect(() => new ByteReader(bytes.subarray(0, length)).text()).toThrow(MalformedBytes);
    }
    expect(() => new ByteReader(bytes).end()).toThrow(/\b9 bytes/);
    expect(() => decode(flag, Buffer.from([2]))).toThrow(/\b0\b.*\b1\b.*\b2$/);
    expect(() => decode(listOf(text, 4), Buffer.from([255, 255, 255, 255]))).toThrow(MalformedBytes);
  });
});
