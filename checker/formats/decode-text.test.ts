import { describe, expect, test } from '@jest/globals';
import { decodeChunks, decodeText, TextError } from './decode-text.ts';
import { goldenFile } from '../testing/golden.ts';

const { expectError } = goldenFile(import.meta.dirname, 'decode-text');
const text = '{"name": "Müller 名"}\n{"name": "𝄞"}\n';
const utf16 = (order: 'le' | 'be', marked = true) => {
  const bytes = Buffer.from(`${marked ? '\uFEFF' : ''}${text}`, 'utf16le');
  return order === 'le' ? bytes : bytes.swap16();
};
const latin1 = (written: string) => Buffer.from(written, 'latin1');

describe('the text of a file', () => {
  test.each([
    ['UTF-8', Buffer.from(text)],
    ['UTF-8 with a byte-order mark', Buffer.from(`\uFEFF${text}`)],
    ['UTF-16, low byte first', utf16('le')],
    ['UTF-16, high byte first', utf16('be')],
  ])('is read from %s', (_name, bytes) => {
    expect(decodeText(bytes, 'a file')).toBe(text);
  });

  test('drops the byte-order marks of concatenated files, but keeps U+FEFF elsewhere', () => {
    const joined = Buffer.from('\uFEFFone\n\uFEFFtwo \uFEFF\n');
    expect(decodeText(joined, 'a file')).toBe('one\ntwo \uFEFF\n');
  });

  test.each([
['a legacy code page', latin1('a\nb\nMüller\n'), /^plan\.yaml: line 3 .*UTF-8/],
['a legacy code page in the last line', latin1('a\nMüller'), /line 2 .*UTF-8/],
['a truncated character', Buffer.from('a\nü').subarray(0, 3), /line 2 .*UTF-8/],
['half a UTF-16 character', utf16('le').subarray(0, -1), /line 2 .*UTF-16LE/],
['UTF-16 without a byte-order mark', utf16('le', false), /line 1 .*NUL.*UTF-16/],
['UTF-32', Buffer.from([0xff, 0xfe, 0, 0, 0x61, 0, 0, 0]), /line 1 .*NUL.*UTF-32/],
['NUL bytes', Buffer.from('a\nb\n\0\0\0'), /line 3 .*NUL/],
  ])('is rejected with %s', (_name, bytes, message) => {
expectError(() => decodeText(bytes, 'plan.yaml'), 'TextError', message);
    expect(() => decodeText(bytes, 'plan.yaml')).toThrow(TextError);
  }); // prettier-ignore
});

describe('a file read in chunks', () => {
  const textChunksOf = async (bytes: Uint8Array, size: number) => {
    const chunks: Uint8Array[] = [];
    for (let at = 0; at < bytes.length; at += size) chunks.push(bytes.subarray(at, at + size));
    const decodedChunks: string[] = [];
    for await (const decoded of decodeChunks(ReadableStream.from(chunks), 'a file'))
      decodedChunks.push(decoded);
    return decodedChunks;
  };

  test.each([
    ['UTF-8', Buffer.from(text)],
    ['UTF-16, low byte first', utf16('le')],
    ['UTF-16, high byte first', utf16('be')],
  ])('has the same text: %s', async (_name, bytes) => {
    for (const size of [4, 5, 17]) {
      expect((await textChunksOf(bytes, size)).join('')).toBe(text);
    }
  });

  test('is rejected with the line of the invalid byte, even if a chunk starts inside a character', async () => {
    const bytes = Buffer.concat([Buffer.from('名\n名\n'), latin1('Müller\n')]);
    for (const size of [5, 6, 7]) {
      await expect(textChunksOf(bytes, size)).rejects.toThrow(/^a file: line 3 .*UTF-8/);
    }
    expect(await textChunksOf(Buffer.from('a\nü').subarray(0, 3), 3)).toEqual(['a\n']);
  });
});
