/** Packs a user's files for a container, with the modes and owners that a bind mount would show there. */
import { existsSync, type Stats } from 'node:fs';
import { readFile, readlink } from 'node:fs/promises';
import { dirname, join, relative } from 'node:path';
import type Docker from 'dockerode';
import { messageOf, usage } from '../../../support/lab-error.ts';
import { entriesOf } from '../../compose/folder-contents.ts';
import { isWithin } from '../../../support/is-within.ts';
import type { FreshVolume } from '../../compose/storage.ts';
import { isRootless, securityOptionsOf } from '../security-options.ts';
import type { TarAttributes, TarMember } from '../tar.ts';

const copyMebibytesMax = 512;

/** Returns the tar members that copy a file or a folder to `name`. */
export async function copyOf(
  engine: Docker,
  source: string,
  name: string,
  { copied, except = [] }: Pick<FreshVolume, 'copied' | 'except'> = { copied: 'all' },
): Promise<TarMember[]> {
  if (!existsSync(source)) return [{ name }];
  const options = await securityOptionsOf(engine);
  const isWanted = (path: string): boolean =>
    !except.includes(dirname(path)) &&
    (copied === 'all' || copied.some((kept) => isWithin(path, kept) || isWithin(kept, path)));
  try {
    const entries = await entriesOf(
      source,
      isWanted,
      (folder) => copied !== 'all' || except.includes(folder),
    );
    if (entries.reduce((sum, { stats }) => sum + stats.size, 0) > copyMebibytesMax * 2 ** 20)
      throw new Error(`it is larger than ${copyMebibytesMax} MiB`);
    const members = [];
    for (const { path, stats } of entries) {
      const content = stats.isFile() ? await readFile(path) : undefined;
      const link = stats.isSymbolicLink() ? await readlink(path) : undefined;
      const attributes = { ...attributesOf(stats, isRootless(options)), link };
      if (stats.isDirectory() || (content ?? link) !== undefined)
        members.push({ name: join(name, relative(source, path)), content, ...attributes });
    }
    return members;
  } catch (error) {
    throw usage(
      `The lab cannot copy ${source}: ${messageOf(error)}. Mount it with ":ro", or list what the nodes need as "keepFiles" in the adapter.`,
    );
  }
}

function attributesOf(
  { mode, uid, gid, mtimeMs: modifiedMs }: Stats,
  isEngineRootless: boolean,
): TarAttributes {
  if (process.platform === 'linux' && !isEngineRootless) return { mode, uid, gid, modifiedMs };
  // Owners do not carry over to such an engine. Any user may write to what is not private.
  return { mode: (mode & 0o004) === 0 ? mode : mode | 0o022, modifiedMs };
}
