/** Writes zip archives, because many systems have no `zip` program. The same files always give the same bytes. */
import { crc32, deflateRawSync } from 'node:zlib';
import { usage } from '../../support/lab-error.ts';

export interface ZipEntry {
  readonly path: string;
  readonly content: Buffer;
  readonly isExecutable?: boolean;
}

const entriesMax = 65_534;
const version = 20;
const madeOnUnix = 3 << 8;
const utf8Names = 1 << 11;
const deflate = 8;
/** 1 January 1980, the earliest date of the format. */
const date = 33;

const uint16 = (...values: number[]): Buffer => Buffer.from(Uint16Array.from(values).buffer);
const uint32 = (...values: number[]): Buffer => Buffer.from(Uint32Array.from(values).buffer);

export function zipArchive(entries: readonly ZipEntry[]): Buffer {
  const count = entries.length;
  if (count > entriesMax)
    throw usage(`A zip archive holds at most ${entriesMax} files, but there are ${count}. Remove some.`);
  const records: Buffer[] = [];
  const headers: Buffer[] = [];
  let offset = 0;
  for (const { path, content, isExecutable = false } of entries) {
    const name = Buffer.from(path);
    const data = deflateRawSync(content);
    const fields = [
      uint16(version, utf8Names, deflate, 0, date),
      uint32(crc32(content), data.length, content.length),
      uint16(name.length, 0),
    ];
    const mode = isExecutable ? 0o100_755 : 0o100_644;
    headers.push(Buffer.from('PK\x01\x02'), uint16(madeOnUnix | version), ...fields);
    headers.push(uint16(0, 0, 0), uint32(mode << 16, offset), name);
    const record = Buffer.concat([Buffer.from('PK\x03\x04'), ...fields, name, data]);
    records.push(record);
    offset += record.length;
  }
  const directory = Buffer.concat(headers);
  const end = [uint16(0, 0, count, count), uint32(directory.length, offset), uint16(0)];
  return Buffer.concat([...records, directory, Buffer.from('PK\x05\x06'), ...end]);
}
