/** Reads the files of `catalogue/`. A bundle for a browser contains their texts instead of this code. */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

/** Returns each text by its name, such as `partitions/bridge`. */
export function readCatalogue(): Record<string, string> {
  const folder = join(import.meta.dirname, 'catalogue');
  const texts: Record<string, string> = {};
  for (const path of readdirSync(folder, { recursive: true, encoding: 'utf8' }).sort()) {
    const name = /^(\w[\w/-]*)\.scenario$/.exec(path)?.[1];
    if (name !== undefined) texts[name] = readFileSync(join(folder, path), 'utf8').replaceAll('\r\n', '\n');
  }
  return texts;
}
