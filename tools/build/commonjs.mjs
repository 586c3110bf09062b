/**
 * Builds `dist/commonjs` from the ES modules in `dist/`, for module loaders that cannot `require` an ES module.
 * Jest's default loader is one. Node itself loads the ES modules, through the export condition `module-sync`.
 */
import { cpSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';
import { build } from 'esbuild';

/**
 * The start of the bundle. `importMetaOf` gives each module the location of its original in `dist/`, where its
 * data files and the programs that it starts are. `import()` is compiled to `require`, which must therefore
 * accept the file URL of a user's adapter.
 */
const banner = `'use strict';
const nodeUrl = require('node:url');
const nodePath = require('node:path');
const requirePath = require;
require = (name) => requirePath(name.startsWith('file:') ? nodeUrl.fileURLToPath(name) : name);
function importMetaOf(file) {
  const filename = nodePath.join(__dirname, '..', file);
  const resolve = (name) => nodeUrl.pathToFileURL(requirePath.resolve(name)).href;
  return { filename, dirname: nodePath.dirname(filename), url: nodeUrl.pathToFileURL(filename).href, resolve };
}`;

const importedName = /\b(?:from |import[ (])['"]([^'"]+)['"]/g;

export async function buildCommonJs(root, manifest) {
  const dist = join(root, 'dist');
  const out = join(dist, 'commonjs');
  const declarations = Object.values(manifest.exports).map(({ types }) => join(root, types));
  copyDeclarations(declarations, root, out);
  writeFileSync(join(out, 'package.json'), '{ "type": "commonjs" }\n');

  // All entry points share one bundle, so that they share classes and state. Each is loaded on first use,
  // because `raft-lab/jest` can be loaded only inside Jest.
  const loaders = Object.entries(manifest.exports).map(([name, targets]) => {
    const file = join(root, targets.require.default);
    const bundle = relative(dirname(file), out) || '.';
    writeFileSync(file, `module.exports = require('${bundle}/bundle.js')['${name}']();\n`);
    return `exports['${name}'] = () => require('${targets.default}');`;
  });
  const libraries = Object.keys(manifest.dependencies).filter((name) =>
    hasCommonJs(join(root, 'node_modules', name)),
  );
  const { metafile } = await build({
    stdin: { contents: loaders.join('\n'), resolveDir: root },
    outfile: join(out, 'bundle.js'),
    absWorkingDir: root,
    bundle: true,
    platform: 'node',
    format: 'cjs',
    supported: { 'dynamic-import': false },
    external: [...libraries, ...Object.keys(manifest.peerDependencies), 'esbuild'],
    // Without an empty tsconfig, esbuild would follow the `paths` in tsconfig.json to the TypeScript sources.
    tsconfigRaw: {},
    banner: { js: banner },
    plugins: [replaceImportMeta(dist)],
    logLevel: 'warning',
    metafile: true,
  });
  writeFileSync(join(out, 'LICENSES.txt'), licencesOf(Object.keys(metafile.inputs), root));
}

/** Whether a library can be required. The others have to be bundled. */
function hasCommonJs(folder) {
  const { type, exports = {} } = JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8'));
  return type !== 'module' || JSON.stringify(exports).includes('"require"');
}

/** Returns the licences of the libraries among the bundled files. */
function licencesOf(files, root) {
  const folders = new Set(
    files.flatMap((file) => /^(node_modules\/(@[^/]+\/)?[^/]+\/)+/.exec(file)?.[0] ?? []),
  );
  return [...folders]
    .flatMap((folder) =>
      readdirSync(join(root, folder))
        .filter((name) => /^licen[cs]e/i.test(name))
        .map((name) => `${folder}\n\n${readFileSync(join(root, folder, name), 'utf8')}`),
    )
    .join('\n');
}

/**
 * Copies the declarations of the entry points, and those that they import, also from our other packages. TypeScript
 * takes a declaration file's module format from the nearest package.json, so it cannot use the originals.
 */
function copyDeclarations(entries, root, out) {
  const files = new Set(entries);
  for (const file of files) {
    const [, name, path] = /^(?:(\w+)\/)?dist\/(.+)/.exec(relative(root, file));
    cpSync(file, join(out, name === undefined ? '' : `node_modules/@raft-lab/${name}`, path));
    for (const [, specifier] of readFileSync(file, 'utf8').matchAll(importedName)) {
      const module = ownModule(specifier, file, root);
      if (module !== undefined) files.add(module.replace(/\.ts$/, '.d.ts'));
    }
  }
}

/** Resolves an import of one of our modules. Returns undefined for a library. */
function ownModule(specifier, importer, root) {
  if (/^\..*\.ts$/.test(specifier)) return join(dirname(importer), specifier);
  const [, name, path = 'index.ts'] = /^@raft-lab\/(\w+)(?:\/(.+\.ts))?$/.exec(specifier) ?? [];
  return name === undefined ? undefined : join(root, name, 'dist', path);
}

function replaceImportMeta(dist) {
  const load = ({ path }) => {
    const meta = `importMetaOf(${JSON.stringify(relative(dist, path))})`;
    return { contents: readFileSync(path, 'utf8').replaceAll(/\bimport\.meta\b/g, meta) };
  };
  return { name: 'import.meta', setup: ({ onLoad }) => onLoad({ filter: /\.js$/ }, load) };
}
