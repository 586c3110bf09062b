/**
 * Finds the end of the data that follows an InstallSnapshot request. The library sends `Size` bytes. rqlite
 * can compress the data in its transport, and then leaves the uncompressed size in `Size`.
 */
import { Unpacker } from './msgpack.ts';

const gzipMagic = Buffer.of(0x1f, 0x8b, 0x08);
const zstdMagic = Buffer.of(0x28, 0xb5, 0x2f, 0xfd);
/** rqlite puts the uncompressed size in front of a Zstandard frame. */
const sizeBytes = 8;

/** Reads the snapshot as it was sent, without decompressing it. */
export function readSnapshotData(from: Unpacker, size: number): Buffer {
  const { rest } = from;
  if (isWholeGzip(rest, size)) return from.bytes(rest.length);
  return from.bytes(startsZstd(rest, size) ? zstdLength(rest) : size);
}

/**
 * A gzip stream ends with its uncompressed size (RFC 1952). Nothing follows a snapshot on its connection, so
 * the stream is complete when the last four bytes that have arrived are that size.
 */
function isWholeGzip(bytes: Buffer, size: number): boolean {
  if (bytes.length <= gzipMagic.length || !gzipMagic.equals(bytes.subarray(0, gzipMagic.length)))
    return false;
  return bytes.readUInt32LE(bytes.length - 4) === size % 2 ** 32;
}

function startsZstd(bytes: Buffer, size: number): boolean {
  const magic = bytes.subarray(sizeBytes, sizeBytes + zstdMagic.length);
  return zstdMagic.equals(magic) && bytes.readBigUInt64BE() === BigInt(size);
}

/** Returns the length of the size prefix and of the frame that follows it (RFC 8878, §3.1.1). */
function zstdLength(bytes: Buffer): number {
  const frame = new Unpacker(bytes);
  frame.bytes(sizeBytes + zstdMagic.length);
  const flags = frame.byte();
  const isSingleSegment = (flags & 0x20) !== 0;
  const windowBytes = isSingleSegment ? 0 : 1;
  const dictionaryBytes = (1 << (flags & 3)) >> 1;
  const contentSizeBytes = flags >> 6 === 0 ? Number(isSingleSegment) : 1 << (flags >> 6);
  frame.bytes(windowBytes + dictionaryBytes + contentSizeBytes);
  for (let isLast = false; !isLast;) {
    const header = frame.bytes(3).readUIntLE(0, 3);
    const isRunLength = ((header >> 1) & 3) === 1;
    frame.bytes(isRunLength ? 1 : header >> 3);
    isLast = (header & 1) === 1;
  }
  const checksumBytes = (flags & 4) === 0 ? 0 : 4;
  return frame.at + checksumBytes;
}
