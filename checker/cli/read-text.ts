/** Streams the text of a history: UTF-8, or UTF-16 with a byte-order mark, and gzip if the file's name ends in `.gz`. */
import { createReadStream, type ReadStream } from 'node:fs';
import { pipeline } from 'node:stream';
import { createGunzip } from 'node:zlib';
import { getBOMEncoding } from '@exodus/bytes/encoding-lite.js';
import { HistoryError } from '../operation.ts';

export type Chunks = AsyncIterable<Uint8Array>;

/** Size of the chunks in which files are read. Larger chunks are no faster. */
const chunkBytes = 1 << 22;

/** A gzip file may expand to this many MiB, plus `ratioMax` times its size. Real histories compress 10 to 30 times. */
const freeMebibytes = 64;
const ratioMax = 200;

/**
 * Yields the text of a file, or of standard input for `-`. A truncated last character is dropped.
 * @throws HistoryError if a gzip file is damaged or expands too far, or if the bytes are not such text. Replacing them
 * could make different values equal.
 */
export async function* textChunksOf(file: string, standardInput: Chunks): AsyncGenerator<string> {
  const notText = new HistoryError(
    'bad-format',
    `${file === '-' ? 'standard input' : file} is not UTF-8 text. If it is compressed, unpack it, as with "zcat"; only a gzip file whose name ends in .gz is read as it is. Otherwise convert it, as with "iconv -f WINDOWS-1252 -t UTF-8". "grep -naxv '.*'" shows the invalid lines.`,
  );
  let decoder: InstanceType<typeof TextDecoder> | undefined;
  try {
    for await (const bytes of file === '-' ? standardInput : bytesOf(file)) {
      decoder ??= new TextDecoder(getBOMEncoding(bytes) ?? 'utf-8', { fatal: true });
      const text = decoder.decode(bytes, { stream: true });
      if (text.includes('\0')) throw notText;
      // If several logs were concatenated, each may start with its own byte-order mark.
      yield text.replaceAll('\n\uFEFF', '\n');
    }
  } catch (error) {
    throw (error as NodeJS.ErrnoException).code === 'ERR_ENCODING_INVALID_ENCODED_DATA' ? notText : error;
  }
}

function bytesOf(file: string): Chunks {
  const stream = createReadStream(file, { highWaterMark: chunkBytes });
  return file.endsWith('.gz') ? gunzipped(stream, file) : stream;
}

async function* gunzipped(packed: ReadStream, file: string): Chunks {
  const damaged = (why: string): HistoryError =>
    new HistoryError(
      'bad-format',
      `${file} is not a valid gzip file: ${why}. Get the file again, or remove .gz from its name if it is not compressed.`,
    );
  const gunzip = createGunzip({ chunkSize: 1 << 20 });
  let unpackedBytes = 0;
  try {
    // An error in either stream is thrown by the iteration.
    for await (const bytes of pipeline(packed, gunzip, () => undefined) as Chunks) {
      unpackedBytes += bytes.length;
      if (unpackedBytes > freeMebibytes * 2 ** 20 + ratioMax * gunzip.bytesWritten)
        throw new HistoryError(
          'bad-format',
          `${file} expands to more than ${freeMebibytes} MiB plus ${ratioMax} times its size, the limit for a gzip file. If you trust it, unpack it with "zcat".`,
        );
      yield bytes;
    }
  } catch (error) {
    const { code, message } = error as NodeJS.ErrnoException;
    throw code?.startsWith('Z_') === true ? damaged(message) : error;
  }
  // zlib ignores whatever follows a zero byte after the compressed data, and that could be events.
  if (gunzip.bytesWritten < packed.bytesRead) throw damaged('other bytes follow the compressed ones');
}
