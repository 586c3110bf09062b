/** Finds the source files that a student has added to a starter. */
import { readdir } from 'node:fs/promises';
import { extname, join } from 'node:path';
import { isBackup, isClutter } from '../../hosts/project/file-names.ts';
import { readPlumbing } from './plumbing.ts';
import { readSource, type Starter } from './starters.ts';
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
