/** Writes zip archives, because many systems have no `zip` program. The same files always give the same bytes. */
import { zipSync, type ZippableFile } from 'fflate';
import { usage } from '../../support/lab-error.ts';

export interface ZipEntry {
  readonly path: string;
  readonly content: Buffer;
  readonly isExecutable?: boolean;
}

const entriesMax = 65_534;
const madeOnUnix = 3;
/** The earliest date of the format, which stores local time. */
const mtime = new Date(1980, 0, 1);

export function zipArchive(entries: readonly ZipEntry[]): Buffer {
  const count = entries.length;
  if (count > entriesMax)
    throw usage(`A zip archive holds at most ${entriesMax} files, but there are ${count}. Remove some.`);
  const files = entries.map(({ path, content, isExecutable = false }): [string, ZippableFile] => {
    const mode = isExecutable ? 0o100_755 : 0o100_644;
    return [path, [content, { os: madeOnUnix, attrs: mode << 16, mtime }]];
  });
  return Buffer.from(zipSync(Object.fromEntries(files)));
}
