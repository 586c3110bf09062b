/**
 * Copies the lab's libraries into `dist/node_modules`. npm treats them there as ordinary files of the package,
 * so it does not run their install scripts, which compile optional native code.
 */
import { cpSync, existsSync, readFileSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';

/** The paths in a library that Node never loads. Licence files are kept. */
const unusedPath =
  /^(node_modules|tests?|docs|examples|prebuilds|(readme|changelog|history)\.md)$|(^|\/)\.|\.(map|[cm]?ts|tsbuildinfo|node)$/i;

/** Copies the named libraries and their required dependencies, in the same layout as in `node_modules`. */
export function copyLibraries(root, names) {
  // A loop over a Set also visits the elements that are added during the loop.
  const folders = new Set(names.map((name) => installedFolder(name, root)));
  for (const folder of folders) {
    cpSync(folder, join(root, 'dist', relative(root, folder)), {
      recursive: true,
      filter: (path) => !unusedPath.test(relative(folder, path)),
    });
    const { dependencies = {}, optionalDependencies = {} } = manifestIn(folder);
    for (const name of Object.keys(dependencies))
      if (!(name in optionalDependencies) && !name.startsWith('@types/'))
        folders.add(installedFolder(name, folder));
  }
}

export function manifestIn(folder) {
  return JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8'));
}

/** Finds a package as Node does. `require.resolve` cannot, because packages need not export their manifest. */
function installedFolder(name, from) {
  const folder = join(from, 'node_modules', name);
  if (existsSync(folder)) return folder;
  if (dirname(from) === from) throw new Error(`The package ${name} is not installed. Run "make install".`);
  return installedFolder(name, dirname(from));
}
