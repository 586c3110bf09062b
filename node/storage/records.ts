/**
 * The record format of log files. Each record has a header (length, content checksum, header checksum)
 * followed by its content. The header checksum distinguishes a corrupt length from a truncated record.
 */
import type { Configuration } from '../core/configuration.ts';
import type { Entry, HardState, Position } from '../core/entry.ts';
import type { LogIndex, NodeId } from '../core/ids.ts';
import { ByteReader, type ByteWriter, MalformedBytes } from '../encoding/bytes.ts';
import { crc32cOfRange } from '../encoding/crc32c.ts';
import { configurationFormat, entryFormat, positionFormat } from '../encoding/entries.ts';
import { decode, type Format, oneOf, text, u32, u48 } from '../encoding/formats.ts';
import { StorageError } from './storage.ts';

export type LogRecord =
  /** The first record of every file: the format version and the node that owns the log. */
  | { readonly kind: 'file'; readonly version: number; readonly node: NodeId }
  /**
   * The log now starts after the entry `base`, with this configuration. A snapshot covers earlier entries.
   */
  | { readonly kind: 'base'; readonly base: Position; readonly configuration: Configuration }
  | { readonly kind: 'entry'; readonly entry: Entry }
  | { readonly kind: 'truncate'; readonly from: LogIndex }
  | { readonly kind: 'hard-state'; readonly hardState: HardState };

export const formatVersion = 1;
/** Encodes a missing vote as the empty string, which is not a valid node name. */
const hardStateFormat: Format<HardState> = {
  write(writer, { term, commit, votedFor }) {
    writer.u48(term);
    writer.u48(commit);
    writer.text(votedFor ?? '');
  },
  read: (reader) => ({ term: reader.u48(), commit: reader.u48(), votedFor: reader.text() || null }),
};
const recordFormat = oneOf<LogRecord>('a record', {
  file: { version: u32, node: text },
  base: { base: positionFormat, configuration: configurationFormat },
  entry: { entry: entryFormat },
  truncate: { from: u48 },
  'hard-state': { hardState: hardStateFormat },
});
const headerBytes = 12;
/** The unit that a disk writes atomically. */
const sectorBytes = 512;

export function writeRecord(writer: ByteWriter, record: LogRecord): void {
  const header = writer.reserve(headerBytes);
  const start = writer.length;
  recordFormat.write(writer, record);
  writer.patchU32(header, writer.length - start);
  writer.patchU32(header + 4, writer.checksum(start, writer.length));
  writer.patchU32(header + 8, writer.checksum(header, header + 8));
}

export interface FileContent {
  readonly records: readonly LogRecord[];
  /** The offset of the end of the last complete write. Every write ends with a hard state record. */
  readonly length: number;
  /** Whether the file continues after `length` with an incomplete (torn) write. */
  readonly torn: boolean;
}

/**
 * Reads the records of a log file.
 *
 * A torn write was never acknowledged, so all of its records are dropped, even the intact ones. If entries
 * and a commit index were written together, either both survive or neither does.
 *
 * A fully written record with a bad checksum is not dropped, because it may have been acknowledged. It is
 * reported as corruption.
 * @throws StorageError `damaged`, naming the file and the offset.
 */
export function readRecords(file: string, bytes: Uint8Array): FileContent {
  const u32At = (offset: number): number => new ByteReader(bytes, offset).u32();
  const records: LogRecord[] = [];
  let at = 0;
  let [wholeRecords, wholeLength] = [0, 0];
  while (at + headerBytes <= bytes.length) {
    const content = at + headerBytes;
    if (crc32cOfRange(bytes, at, at + 8) !== u32At(at + 8)) {
      if (hasMissingSector(bytes, at, content)) break;
      throw damaged(file, at, 'header');
    }
    const end = content + u32At(at);
    if (end > bytes.length) break;
    if (crc32cOfRange(bytes, content, end) !== u32At(at + 4)) {
      if (hasMissingSector(bytes, at, end)) break;
      throw damaged(file, at, 'content');
    }
    const record = readRecord(file, bytes, at, end);
    records.push(record);
    at = end;
    if (record.kind === 'hard-state') [wholeRecords, wholeLength] = [records.length, at];
  }
  return {
    records: records.slice(0, wholeRecords),
    length: wholeLength,
    torn: wholeLength < bytes.length,
  };
}

/**
 * Whether the record between the offsets `from` and `to` includes a sector that was never written. After a
 * power loss, any sector of the last write can be missing, and then reads as zeros. Bytes before `from` are
 * not checked, because they can belong to an earlier write.
 */
function hasMissingSector(bytes: Uint8Array, from: number, to: number): boolean {
  for (let at = from; at < to;) {
    const next = at - (at % sectorBytes) + sectorBytes;
    if (bytes.subarray(at, next).every((byte) => byte === 0)) return true;
    at = next;
  }
  return false;
}

function readRecord(file: string, bytes: Uint8Array, offset: number, end: number): LogRecord {
  try {
    return decode(recordFormat, bytes, offset + headerBytes, end);
  } catch (error) {
    if (!(error instanceof MalformedBytes)) throw error;
    throw new StorageError(
      'damaged',
      `${file}, offset ${offset}: the record has a valid checksum but cannot be decoded: ${error.message}. Was it written by another version?`,
      { cause: error },
    );
  }
}

function damaged(file: string, offset: number, part: string): StorageError {
  return new StorageError(
    'damaged',
    `${file}, offset ${offset}: checksum mismatch in the record ${part}. The record is lost, and may have been acknowledged. ` +
      'Do not reuse this data: remove the node from the cluster, and add a new node under an unused name.',
  );
}
