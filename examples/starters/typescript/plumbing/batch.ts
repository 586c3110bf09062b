import type { Entry } from './types.ts';

const BATCH_CHARACTERS = 16 * 1024;

/** Returns as many of the first entries as suit one request. A larger request would delay the heartbeats. */
export function batch(entries: Entry[]): Entry[] {
  let size = 0;
  for (const [position, entry] of entries.entries()) {
    size += JSON.stringify(entry).length;
    if (size >= BATCH_CHARACTERS) return entries.slice(0, position + 1);
  }
  return entries;
}
