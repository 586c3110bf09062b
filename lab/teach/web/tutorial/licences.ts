/** Collects the licences of the libraries in a bundle. */
import { readdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { labRoot } from '../../../support/lab-root.ts';

/** @param inputs the paths of the bundled files, relative to the lab's folder */
export async function licencesOf(inputs: readonly string[], pyodideVersion: string): Promise<string> {
  const folders = new Set(inputs.flatMap((path) => /^.*node_modules\/(?:@[^/]+\/)?[^/]+/.exec(path) ?? []));
  const libraries = await Promise.all([...folders].sort().map((folder) => licenceIn(join(labRoot, folder))));
  const pyodide = [
    `Pyodide ${pyodideVersion} (MPL-2.0)\n`,
    'If this site has the folder pyodide, it is an unchanged copy from the npm package.',
    `Source and licence: https://github.com/pyodide/pyodide/tree/${pyodideVersion}`,
    'It contains CPython, whose licence is at https://docs.python.org/3/license.html',
  ].join('\n');
  return `${[await licenceIn(labRoot), ...libraries, pyodide].join(`\n\n${'-'.repeat(80)}\n\n`)}\n`;
}

async function licenceIn(folder: string): Promise<string> {
  const manifest = await readFile(join(folder, 'package.json'), 'utf8');
  const { name, version, license } = JSON.parse(manifest) as Readonly<Record<string, string>>;
  const files = (await readdir(folder)).filter((each) => /^(?:licen[cs]e|(?:thirdparty)?notice)/i.test(each));
  if (files.length === 0) throw new Error(`${folder} has no licence file`);
  const texts = await Promise.all(files.sort().map((file) => readFile(join(folder, file), 'utf8')));
  return [`${name} ${version} (${license})`, ...texts.map((text) => text.trim())].join('\n\n');
}
