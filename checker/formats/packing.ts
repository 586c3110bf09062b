/** Recognizes compressed files and archives by their first bytes. */

export interface Packing {
  readonly name: string;
  /** The command that unpacks such a file. */
  readonly command: string;
}

/** Reading this many bytes from the start of a file is enough to recognize any of the formats below. */
export const signatureBytes = 512;

/**
 * The known formats. Their signatures (magic numbers) are matched at offset `at` of the file, read as
 * Latin-1.
 */
const packings: readonly (Packing & { readonly signatures: readonly string[]; readonly at?: number })[] = [
  { name: 'gzip', command: 'gunzip', signatures: ['\x1f\x8b'] },
  { name: 'zip', command: 'unzip', signatures: ['PK\x03\x04', 'PK\x05\x06'] },
  { name: 'zstd', command: 'unzstd', signatures: ['\x28\xb5\x2f\xfd'] },
  { name: 'xz', command: 'unxz', signatures: ['\xfd7zXZ\0'] },
  { name: 'bzip2', command: 'bunzip2', signatures: ['1AY&SY'], at: 4 },
  { name: 'lz4', command: 'unlz4', signatures: ['\x04\x22\x4d\x18'] },
  { name: '7z', command: '7z x', signatures: ['7z\xbc\xaf\x27\x1c'] },
  { name: 'tar', command: 'tar -xf', signatures: ['ustar\0', 'ustar  \0'], at: 257 },
];

export function packingOf(bytes: Uint8Array): Packing | undefined {
  const head = String.fromCharCode(...bytes.subarray(0, signatureBytes));
  return packings.find(({ signatures, at = 0 }) =>
    signatures.some((signature) => head.startsWith(signature, at)),
  );
}
