/** Reads a text file that the user supplied, in any supported encoding. */
import { readFile, stat } from 'node:fs/promises';
import { LabError, messageOf, usage } from './lab-error.ts';
import { textDecoderFor } from './text-decoder.ts';

const mebibyte = 2 ** 20;

/**
 * @param what describes the file in error messages, such as `the plan`
 * @throws LabError `usage` if the file is unreadable, too large, or in an unsupported encoding
 */
export async function readText(path: string, what: string, mebibytesMax: number): Promise<string> {
  const bytes = await readWithin(path, mebibytesMax * mebibyte).catch((cause: unknown) => {
    throw new LabError('usage', `cannot read ${what} ${path}: ${messageOf(cause)}`, { cause });
  });
  try {
    return textDecoderFor(path, bytes)(bytes);
  } catch (error) {
    throw usage(messageOf(error));
  }
}

async function readWithin(path: string, bytesMax: number): Promise<Buffer> {
  // A pipe has no size until it is read, so the length is checked again afterwards.
  const { size } = await stat(path);
  const bytes = size > bytesMax ? undefined : await readFile(path);
  if (bytes !== undefined && bytes.length <= bytesMax) return bytes;
  throw new Error(
    `it has ${Math.ceil((bytes?.length ?? size) / mebibyte)} MiB, but the limit is ${bytesMax / mebibyte} MiB`,
  );
}
