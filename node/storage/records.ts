/**
 * The records of a log file. Each is a header (length, checksum of the content, checksum of the header
 * itself) and its content, so that a length that was damaged is told from a record that the file's end cuts
 * short.
 */
import type { Configuration } from '../core/configuration.ts';
import type { Entry, HardState, Position } from '../core/entry.ts';
import type { LogIndex, NodeId } from '../core/ids.ts';
import { type ByteWriter, MalformedBytes } from '../encoding/bytes.ts';
import { crc32c } from '../encoding/crc32c.ts';
import { configurationFormat, entryFormat, positionFormat } from '../encoding/entries.ts';
import { decode, type Format, oneOf, record, text, u32, u48 } from '../encoding/formats.ts';
import { StorageError } from './storage.ts';

export type LogRecord =
  /** First in every file: the format's version, and whose log it is. */
  | { readonly kind: 'file'; readonly version: number; readonly node: NodeId }
  /** The log follows on this place, with this configuration in force; entries up to it are not needed. */
  | { readonly kind: 'base'; readonly base: Position; readonly configuration: Configuration }
  | { readonly kind: 'entry'; readonly entry: Entry }
  | { readonly kind: 'truncate'; readonly from: LogIndex }
  | { readonly kind: 'hard-state'; readonly hardState: HardState };

export const formatVersion = 1;
/** No node has an empty name. */
const nameOrNone: Format<NodeId | null> = {
  write: (writer, name) => writer.text(name ?? ''),
  read: (reader) => reader.text() || null,
};
const recordFormat = oneOf<LogRecord>('a record', {
  file: { version: u32, node: text },
  base: { base: positionFormat, configuration: configurationFormat },
  entry: { entry: entryFormat },
  truncate: { from: u48 },
  'hard-state': { hardState: record({ term: u48, commit: u48, votedFor: nameOrNone }) },
});
const headerBytes = 12;
/** A disk writes a sector as a whole or not at all. */
const sectorBytes = 512;

export function writeRecord(writer: ByteWriter, record: LogRecord): void {
  const header = writer.reserve(headerBytes);
  const start = writer.length;
  recordFormat.write(writer, record);
  writer.patchU32(header, writer.length - start);
  writer.patchU32(header + 4, crc32c(writer.view(start)));
  writer.patchU32(header + 8, crc32c(writer.view(header).subarray(0, 8)));
}

export interface FileContent {
  readonly records: readonly LogRecord[];
  /** The end of the last whole write, which is its hard state. */
  readonly length: number;
  /** Whether an unfinished write follows there. */
  readonly torn: boolean;
}

/**
 * Reads a file's records. A write that a crash cut short was never acknowledged and is left out, so that entries
 * are never there without the commit index that was written with them. A whole record with a wrong checksum may
 * have been acknowledged, and is refused.
 * @throws StorageError (`damaged`), naming file and offset.
 */
export function readRecords(file: string, bytes: Uint8Array): FileContent {
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength);
  const records: LogRecord[] = [];
  let at = 0;
  let [wholeRecords, wholeLength] = [0, 0];
  while (at + headerBytes <= bytes.length) {
    const content = at + headerBytes;
    if (crc32c(bytes.subarray(at, at + 8)) !== view.getUint32(at + 8, true)) {
      if (lacksSector(bytes, at, content)) break;
      throw damaged(file, at, 'its header');
    }
    const end = content + view.getUint32(at, true);
    if (end > bytes.length) break;
    if (crc32c(bytes.subarray(content, end)) !== view.getUint32(at + 4, true)) {
      if (lacksSector(bytes, at, end)) break;
      throw damaged(file, at, 'its content');
    }
    const record = readRecord(file, at, bytes.subarray(content, end));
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
 * Whether the disk lacks a sector of the record that lies in these bounds: a file may have grown before a
 * loss of power, while only some of its sectors have reached the disk, in any order. There are zeros then,
 * from the record's beginning or the sector's to the end of the sector.
 */
function lacksSector(bytes: Uint8Array, from: number, to: number): boolean {
  for (let at = from; at < to;) {
    const next = at - (at % sectorBytes) + sectorBytes;
    if (bytes.subarray(at, next).every((byte) => byte === 0)) return true;
    at = next;
  }
  return false;
}

function readRecord(file: string, offset: number, content: Uint8Array): LogRecord {
  try {
    return decode(recordFormat, content);
  } catch (error) {
    if (!(error instanceof MalformedBytes)) throw error;
    throw new StorageError(
      'damaged',
      `${file}, offset ${offset}: the record's checksum is right but its content is not: ${error.message}. Was it written by another version?`,
      { cause: error },
    );
  }
}

function damaged(file: string, offset: number, part: string): StorageError {
  return new StorageError(
    'damaged',
    `${file}, offset ${offset}: the checksum of ${part} is wrong, so that this record, which may have been acknowledged, is lost. ` +
      'Do not go on with this data: remove the node, and add a new one under a name that was never used.',
  );
}
