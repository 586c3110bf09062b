/** CRC-32C (Castagnoli) as in RFC 3720, computed eight bytes at a time (slicing-by-8). */

/** The polynomial 0x1EDC6F41 with its bits reversed. */
const polynomial = 0x82f63b78;

/** Lookup table with the CRC remainder of each byte value. */
const t0 = Uint32Array.from({ length: 256 }, (_, byte) => {
  let remainder = byte;
  for (let bit = 0; bit < 8; bit += 1) {
    remainder = (remainder & 1) === 1 ? (remainder >>> 1) ^ polynomial : remainder >>> 1;
  }
  return remainder;
});
/**
 * Derives the next slicing-by-8 lookup table from the previous one. Table `tN` holds the CRC remainder of
 * each byte value followed by N zero bytes.
 */
const shifted = (table: Uint32Array): Uint32Array =>
  table.map((remainder) => (t0[remainder & 0xff] ?? 0) ^ (remainder >>> 8));
const t1 = shifted(t0);
const t2 = shifted(t1);
const t3 = shifted(t2);
const t4 = shifted(t3);
const t5 = shifted(t4);
const t6 = shifted(t5);
const t7 = shifted(t6);

const at8 = (table: Uint32Array, byte: number): number => table[byte & 0xff] ?? 0;

/**
 * Returns the unsigned 32-bit checksum of `bytes`. `previous` is the checksum of the preceding bytes, if any.
 */
export function crc32c(bytes: Uint8Array, previous = 0): number {
  return crc32cOfRange(bytes, 0, bytes.length, previous);
}

/** Like `crc32c` of `bytes.subarray(from, to)`. For a short range, creating that view costs more than the checksum. */
export function crc32cOfRange(bytes: Uint8Array, from: number, to: number, previous = 0): number {
  let crc = ~previous;
  let at = from;
  for (const end = to - 7; at < end; at += 8) {
    const low =
      crc ^
      ((bytes[at] ?? 0) |
        ((bytes[at + 1] ?? 0) << 8) |
        ((bytes[at + 2] ?? 0) << 16) |
        ((bytes[at + 3] ?? 0) << 24));
    crc =
      at8(t7, low) ^
      at8(t6, low >>> 8) ^
      at8(t5, low >>> 16) ^
      at8(t4, low >>> 24) ^
      at8(t3, bytes[at + 4] ?? 0) ^
      at8(t2, bytes[at + 5] ?? 0) ^
      at8(t1, bytes[at + 6] ?? 0) ^
      at8(t0, bytes[at + 7] ?? 0);
  }
  for (; at < to; at += 1) crc = at8(t0, crc ^ (bytes[at] ?? 0)) ^ (crc >>> 8);
  return ~crc >>> 0;
}
