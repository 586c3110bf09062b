/**
 * Works around two problems that `unzip` has with zips from Windows.
 *
 * First, `unzip` converts file names from one Western code page to another. That corrupts names in any other
 * encoding, including UTF-8, and can give two files the same name. Second, a name that ends in a backslash
 * becomes a folder that only root can enter.
 *
 * `unzip` leaves names unchanged if the zip was made on NTFS. So this module patches the zip's headers to
 * claim NTFS as the origin.
 */
import { isAscii } from 'node:buffer';
import { copyFile, chmod, open, type FileHandle } from 'node:fs/promises';

/** Offsets and signatures are from sections 4.3.12 to 4.3.16 of PKWARE's APPNOTE. */
const header = { signature: 0x02_01_4b_50, bytes: 46, madeBy: 4, system: 5, lengths: 28 };
const end = { signature: Buffer.from('PK\x05\x06'), bytes: 22, size: 12, commentBytesMax: 0xff_ff };
const end64 = { signature: 0x06_06_4b_50, bytes: 76, size: 40 };
/** The host system codes of FAT, HPFS and NTFS. */
const windowsSystems: readonly number[] = [0, 6, 11];
/** The "version made by" value for zip 2.0 on NTFS. */
const unconverted = 0x0b_14;
const directoryBytesMax = 64 * 2 ** 20;

/** Resolves with a zip whose names `unzip` leaves unchanged: the original, or a patched copy at `copy`. */
export async function withRawNames(zip: string, copy: string): Promise<string> {
  await using original = await open(zip);
  const directory = await centralDirectory(original);
  if (directory === undefined || !patchHeaders(directory.bytes)) return zip;
  await copyFile(zip, copy);
  await chmod(copy, 0o600);
  await using patched = await open(copy, 'r+');
  await patched.write(directory.bytes, 0, directory.bytes.length, directory.start);
  return copy;
}

/**
 * Reads the zip's central directory. Returns undefined if the zip is damaged, which `unzip` reports later.
 */
async function centralDirectory(zip: FileHandle): Promise<{ start: number; bytes: Buffer } | undefined> {
  const read = async (start: number, length: number): Promise<Buffer> =>
    (await zip.read(Buffer.alloc(length), 0, length, start)).buffer;
  const { size: zipBytes } = await zip.stat();
  const tailStart = Math.max(0, zipBytes - end64.bytes - end.bytes - end.commentBytesMax);
  const tail = await read(tailStart, zipBytes - tailStart);
  const at = tail.lastIndexOf(end.signature);
  if (at < 0 || at + end.bytes > tail.length) return undefined;
  const at64 = at - end64.bytes;
  const is64 = at64 >= 0 && tail.readUInt32LE(at64) === end64.signature;
  const size = is64 ? Number(tail.readBigUInt64LE(at64 + end64.size)) : tail.readUInt32LE(at + end.size);
  const start = tailStart + (is64 ? at64 : at) - size;
  return start < 0 || size > directoryBytesMax ? undefined : { start, bytes: await read(start, size) };
}

/** Returns whether any header was changed. */
function patchHeaders(directory: Buffer): boolean {
  let isChanged = false;
  for (
    let at = 0;
    at + header.bytes <= directory.length && directory.readUInt32LE(at) === header.signature;
  ) {
    const length = (field: number): number => directory.readUInt16LE(at + header.lengths + 2 * field);
    const name = directory.subarray(at + header.bytes, at + header.bytes + length(0));
    const isConverted = !isAscii(name) || name.includes('\\');
    if (isConverted && windowsSystems.includes(directory.readUInt8(at + header.system))) {
      directory.writeUInt16LE(unconverted, at + header.madeBy);
      isChanged = true;
    }
    at += header.bytes + length(0) + length(1) + length(2);
  }
  return isChanged;
}
