/** The text of a file that a user names, whichever way it was saved. */
import { readFile, stat } from 'node:fs/promises';
import { decodeText, TextError } from 'porcupine-ts';
import { LabError, messageOf, usage } from './lab-error.ts';

const mebibyte = 2 ** 20;

/**
 * @param what the file is, for messages: `the plan`
 * @throws LabError `usage` if the file cannot be read, is too long, or is in another encoding
 */
export async function readText(path: string, what: string, mebibytesMax: number): Promise<string> {
  const bytes = await readWithin(path, mebibytesMax * mebibyte).catch((cause: unknown) => {
    throw new LabError('usage', `cannot read ${what} ${path}: ${messageOf(cause)}`, { cause });
  });
  try {
    return decodeText(bytes, path);
  } catch (error) {
    if (error instanceof TextError) throw usage(error.message);
    throw error;
  }
}

async function readWithin(path: string, bytesMax: number): Promise<Buffer> {
  // A pipe has no length before it is read.
  const { size } = await stat(path);
  const bytes = size > bytesMax ? undefined : await readFile(path);
  if (bytes !== undefined && bytes.length <= bytesMax) return bytes;
  throw new Error(
    `it has ${Math.ceil((bytes?.length ?? size) / mebibyte)} MiB, and may have ${bytesMax / mebibyte}`,
  );
}
