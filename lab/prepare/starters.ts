/** The starters that come with the lab. */
import { readdir, readFile, realpath, stat } from 'node:fs/promises';
import { join, relative, sep } from 'node:path';
import { fileURLToPath } from 'node:url';
import { isDeepStrictEqual } from 'node:util';
import { manifestSchema, type Manifest } from '../formats/manifest.ts';
import { manifestName } from './file-names.ts';
import { sourceFile } from './own-folders.ts';

/** `examples/starters` in a checkout, and a bundled copy in the package. */
export const startersFolder = fileURLToPath(
  new URL(import.meta.url.endsWith('.ts') ? '../../examples/starters' : '../starters', import.meta.url),
);

/** Returns why a folder differs from each starter in more than the student's own files, or undefined if it does not. */
export async function whyOtherPlumbing(folder: string, manifest: Manifest): Promise<string | undefined> {
  const commandsOf = ({ build, command, simulation }: Manifest): unknown => [
    build,
    command,
    simulation?.command,
  ];
  for (const entry of await readdir(startersFolder, { withFileTypes: true })) {
    if (!entry.isDirectory()) continue;
    const starter = join(startersFolder, entry.name);
    const original = manifestSchema.parse(JSON.parse(await readFile(join(starter, manifestName), 'utf8')));
    if (!isDeepStrictEqual(commandsOf(manifest), commandsOf(original))) continue;
    for (const path of await plumbingOf(starter, original))
      if ((await readSource(folder, path)) !== (await readSource(starter, path)))
        return `its ${path} differs from that of this lab's starter`;
    return undefined;
  }
  return `the commands in its ${manifestName} are not those of a starter`;
}

async function plumbingOf(starter: string, { simulation }: Manifest): Promise<string[]> {
  const entries = await readdir(starter, { recursive: true, withFileTypes: true });
  return (
    entries
      .map(({ parentPath, name }) => relative(starter, join(parentPath, name)))
      // A build in the lab's own folder leaves generated sources there.
      .filter((path) => sourceFile.test(path) && !/^(?:target|node_modules|store)\b/.test(path))
      .filter((path) => simulation?.sources.includes(path) !== true)
  );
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
