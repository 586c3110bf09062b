import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { text as joined } from 'node:stream/consumers';
import { gzipSync, zstdCompressSync } from 'node:zlib';
import { afterAll, expect, test } from '@jest/globals';
import { textChunksOf } from './read-text.ts';

const [first, second] = ['{"name": "Müller 名"}\n', '{"name": "𝄞"}\n'];
const text = first + second;
const mebibyte = 2 ** 20;
const utf16 = (): Buffer => Buffer.from(`\uFEFF${text}`, 'utf16le');

const folder = mkdtempSync(join(tmpdir(), 'porcupine-text-'));
afterAll(() => rmSync(folder, { recursive: true }));

function read(name: string, bytes: Uint8Array): Promise<string> {
  writeFileSync(join(folder, name), bytes);
  return joined(textChunksOf(join(folder, name), Readable.from([])));
}

test.each([
  ['UTF-8', 'h', Buffer.from(text)],
  ['UTF-8 with a byte-order mark', 'h', Buffer.from(`\uFEFF${text}`)],
  ['concatenated files with such marks', 'h', Buffer.from(`\uFEFF${first}\uFEFF${second}`)],
  ['UTF-16, low byte first', 'h', utf16()],
  ['UTF-16, high byte first', 'h', utf16().swap16()],
  ['a file that ends inside a character', 'h', Buffer.from(`${text}ü`).subarray(0, -1)],
  ['gzip', 'h.gz', gzipSync(text)],
  ['gzip in two members', 'h.gz', Buffer.concat([gzipSync(first), gzipSync(second)])],
  ['UTF-16 in gzip', 'h.gz', gzipSync(utf16())],
])('reads %s', async (_, name, bytes) => {
  expect(await read(name, bytes)).toBe(text);
});

test.each([Buffer.from(text), utf16()])(
  'reads standard input that is split inside characters',
  async (bytes) => {
    const chunks = Array.from({ length: bytes.length }, (_, at) => bytes.subarray(3 * at, 3 * at + 3));
    expect(await joined(textChunksOf('-', Readable.from(chunks)))).toBe(text);
  },
);

test.each([
  ['a legacy code page', 'h', Buffer.from('Müller\n', 'latin1'), /not UTF-8.*iconv/],
  ['gzip under another name', 'h', gzipSync(text), /ends in \.gz/],
  ['UTF-16 without a byte-order mark', 'h', Buffer.from('{}', 'utf16le'), /not UTF-8/],
  ['zstd', 'h.zst', zstdCompressSync(text), /unpack it/],
  ['gzip that is cut off', 'h.gz', gzipSync(text).subarray(0, -12), /valid gzip/],
  [
    'gzip followed by plain lines',
    'h.gz',
    Buffer.concat([gzipSync(first), Buffer.from(second)]),
    /valid gzip/,
  ],
  [
    'gzip followed by zeros and lines',
    'h.gz',
    Buffer.concat([gzipSync(first), Buffer.from(`\0${second}`)]),
    /valid gzip/,
  ],
])('rejects %s', async (_, name, bytes, message) => {
  await expect(read(name, bytes)).rejects.toThrow(message);
});

test('rejects gzip on standard input, and says how to unpack it', async () => {
  await expect(joined(textChunksOf('-', Readable.from([gzipSync(text)])))).rejects.toThrow(/zcat/);
});

test('stops reading a gzip file of 16 GiB as soon as it has expanded too far', async () => {
  const file = join(folder, 'bomb.gz');
  const member = gzipSync(Buffer.alloc(16 * mebibyte, '\n'));
  writeFileSync(file, Buffer.concat(Array.from({ length: 1_024 }, () => member)));
  let length = 0;
  const readAll = async (): Promise<void> => {
    for await (const chunk of textChunksOf(file, Readable.from([]))) {
      length += chunk.length;
      if (length > 100 * mebibyte) return;
    }
  };
  await expect(readAll()).rejects.toThrow(/64 MiB.*200.*zcat/);
  expect(length).toBeGreaterThan(64 * mebibyte);
});
