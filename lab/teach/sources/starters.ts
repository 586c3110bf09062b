/** The starters that come with the lab. */
import { readdir, readFile, realpath, stat } from 'node:fs/promises';
import { join, sep } from 'node:path';
import { fileURLToPath } from 'node:url';
import { manifestSchema, type Manifest } from '../../formats/manifest.ts';
import { manifestName } from '../../hosts/project/file-names.ts';

/** `examples/starters` in a checkout, and a bundled copy in the package. */
export const startersFolder = fileURLToPath(
  new URL(import.meta.url.endsWith('.ts') ? '../../../examples/starters' : '../../starters', import.meta.url),
);

export interface Starter {
  readonly language: string;
  readonly folder: string;
  readonly manifest: Manifest & { readonly simulation: NonNullable<Manifest['simulation']> };
  /** The file that the student writes, such as `raft.py` or `src/raft.rs`. */
  readonly source: string;
}

export async function readStarters(): Promise<Starter[]> {
  const entries = await readdir(startersFolder, { withFileTypes: true });
  return Promise.all(entries.filter((entry) => entry.isDirectory()).map(({ name }) => readStarter(name)));
}

export async function readStarter(language: string): Promise<Starter> {
  const folder = join(startersFolder, language);
  const manifest = manifestSchema.parse(JSON.parse(await readFile(join(folder, manifestName), 'utf8')));
  const { simulation } = manifest;
  const source = simulation?.sources[0];
  if (simulation === undefined || source === undefined) throw new TypeError(`${folder} names no source`);
  return { language, folder, source, manifest: { ...manifest, simulation } };
}

/** Returns the starter whose student's file a project has. Among several, the project's command decides. */
export async function starterOf(folder: string, { command }: Manifest): Promise<Starter | undefined> {
  const found = [];
  for (const starter of await readStarters())
    if ((await readSource(folder, starter.source)) !== undefined) found.push(starter);
  return found.length === 1 ? found[0] : found.find(({ manifest }) => manifest.command === command);
}

const sourceBytesMax = 2 ** 20;

/**
 * Returns the text of a file in a folder that may be untrusted, with the line endings of Unix. Returns undefined unless
 * it is a regular file of modest size inside that folder.
 */
export async function readSource(folder: string, path: string): Promise<string | undefined> {
  const file = await realpath(join(folder, path)).catch(() => undefined);
  if (file?.startsWith(join(await realpath(folder), sep)) !== true) return undefined;
  const stats = await stat(file);
  return stats.isFile() && stats.size <= sourceBytesMax
    ? (await readFile(file, 'utf8')).replaceAll('\r\n', '\n')
    : undefined;
}
