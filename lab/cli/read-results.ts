import { readFile } from 'node:fs/promises';

/**
 * Reads the JSON results of an earlier call, or returns `fallback` if the file does not exist. The content is
 * not validated, because only the same command writes the file.
 */
export async function readResults<Results>(file: string, fallback: Results): Promise<Results> {
  try {
    return JSON.parse(await readFile(file, 'utf8')) as Results;
  } catch (error) {
    if (error instanceof Error && 'code' in error && error.code === 'ENOENT') return fallback;
    throw error;
  }
}
