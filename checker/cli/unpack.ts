/** Streams the bytes of a history, decompressing gzip input. */
import { pipeline, Readable } from 'node:stream';
import { createGunzip } from 'node:zlib';
import { TextError } from '../formats/decode-text.ts';
import { packingOf, signatureBytes } from '../formats/packing.ts';

export type Chunks = AsyncIterable<Uint8Array>;

/**
 * The maximum compression ratio; real histories compress 10 to 30 times. Input is rejected as a decompression
 * bomb if it expands to more than `ratioMax` times its size plus `unlimitedBytes`.
 */
const ratioMax = 200;
const unlimitedBytes = 64 * 2 ** 20;
const chunkSize = 2 ** 20;

/**
 * Yields the decompressed bytes. The first chunk is long enough to detect the file type.
 * @throws TextError if the gzip data is damaged or expands too much.
 */
export async function* unpacked(chunks: Chunks, name: string): AsyncGenerator<Uint8Array> {
  const source = withWholeHead(chunks);
  const { value: head, done } = await source.next();
  if (done === true) return;
  const all = (async function* () {
    yield head;
    yield* source;
  })();
  yield* packingOf(head)?.name === 'gzip' ? withWholeHead(gunzipped(all, name)) : all;
}

async function* withWholeHead(chunks: Chunks): AsyncGenerator<Uint8Array, void> {
  let head: Uint8Array | undefined = new Uint8Array();
  for await (const chunk of chunks) {
    const bytes: Uint8Array = head === undefined || head.length === 0 ? chunk : Buffer.concat([head, chunk]);
    head = head !== undefined && bytes.length < signatureBytes ? bytes : undefined;
    if (head === undefined) yield bytes;
  }
  if (head !== undefined && head.length > 0) yield head;
}

async function* gunzipped(chunks: Chunks, name: string): AsyncGenerator<Uint8Array> {
  const gunzip = createGunzip({ chunkSize });
  const damaged = (why: string) =>
    new TextError(`${name} is a gzip file, but is damaged: ${why}. Get the file again.`);
  let [packedBytes, unpackedBytes] = [0, 0];
  const counted = async function* () {
    for await (const chunk of chunks) {
      packedBytes += chunk.length;
      yield chunk;
    }
  };
  // An error in either stream is thrown by the loop below.
  pipeline(Readable.from(counted()), gunzip, () => undefined);
  try {
    for await (const chunk of gunzip as Chunks) {
      unpackedBytes += chunk.length;
      if (unpackedBytes > unlimitedBytes + ratioMax * gunzip.bytesWritten) {
        throw new TextError(
          `${name} is a gzip file that expands to more than ${ratioMax} times its size. If you trust it, unpack it with gunzip.`,
        );
      }
      yield chunk;
    }
  } catch (error) {
    const { code, message } = error as NodeJS.ErrnoException;
    throw code?.startsWith('Z_') === true ? damaged(message) : error;
  }
  // zlib may silently ignore trailing bytes that are not gzip data. Those bytes could be events of the
  // history, so the file is rejected.
  if (gunzip.bytesWritten < packedBytes) throw damaged('other bytes follow the compressed ones');
}
