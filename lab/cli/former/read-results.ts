import { readFile } from 'node:fs/promises';

/**
 * Reads the JSON results that an earlier invocation of a command saved, or returns `fallback` if the file
 * does not exist. The content is not validated, because only that same command writes the file.
 */
export async function readResults<Results>(file: string, fallback: Results): Promise<Results> {
  try {
    return JSON.parse(await readFile(file, 'utf8')) as Results;
  } catch (error) {
    if (error instanceof Error && 'code' in error && error.code === 'ENOENT') return fallback;
    throw error;
  }
}
