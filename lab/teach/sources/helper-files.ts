/** Finds the source files that a student has added to a starter. */
import { readdir } from 'node:fs/promises';
import { extname, join } from 'node:path';
import type { Manifest } from '../../formats/manifest.ts';
import { loaderMissesFiles } from '../../formats/migrate/starter.ts';
import { isBackup, isClutter } from '../../hosts/project/file-names.ts';
import { readPlumbing } from './plumbing.ts';
import { readSource, readStarter, type Starter } from './starters.ts';
import type { SourceFile } from '../../formats/source-location.ts';

const foldersMax = 200;
const helpersMax = 100;
/** Tests, libraries, and the output of tools. */
const unrelated = /^(?:store|target|vendor|venv|site-packages|tests?)$|^test_|(?:[._]test|Test)\.\w+$/;

/** @param folder may be untrusted */
export async function readHelpers(folder: string, starter: Starter): Promise<SourceFile[]> {
  const handedOut = [starter.source, ...(await readPlumbing(starter)).keys()];
  const extensionOf = (path: string): string => extname(path).replace(/^\.[cm]?[jt]s$/, '.ts');
  const folders = ['.'];
  const helpers = [];
  for (const parent of folders)
    for (const entry of await readdir(join(folder, parent), { withFileTypes: true }).catch(() => [])) {
      const { name } = entry;
      const path = join(parent, name);
      if (isClutter(name) || isBackup(name) || unrelated.test(name) || handedOut.includes(path)) continue;
      if (entry.isDirectory() && folders.length < foldersMax) folders.push(path);
      if (extensionOf(path) !== extensionOf(starter.source) || helpers.length === helpersMax) continue;
      const text = await readSource(folder, path);
      if (text !== undefined) helpers.push({ path, text });
    }
  return helpers;
}

/** Whether such a file keeps its state when a process goes on from one simulated node to the next. */
export async function helpersKeepState(folder: string, { steps }: Manifest): Promise<boolean> {
  if (steps !== true) return false;
  return loaderMissesFiles({
    async differsIn(language, path) {
      const text = await readSource(folder, path);
      return text !== undefined && text !== (await readSource((await readStarter(language)).folder, path));
    },
    addedPaths: async (language) =>
      (await readHelpers(folder, await readStarter(language))).map(({ path }) => path),
  });
}
