/**
 * Builds `dist/commonjs` from the ES modules in `dist/`, for module loaders that cannot `require` an ES module.
 * Jest's default loader is one. Node itself loads the ES modules, through the export condition `module-sync`.
 */
import { cpSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';
import { build } from 'esbuild';
import { manifestIn } from './libraries.mjs';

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

export async function buildCommonJs(root, manifest, libraries) {
  const dist = join(root, 'dist');
  const out = join(dist, 'commonjs');
  const declarations = Object.values(manifest.exports).map(({ types }) => join(root, types));
  copyDeclarations(declarations, dist, out);
  // The declarations also import this package, which has only ES modules.
  const workloads = join(root, 'workloads/dist');
  copyDeclarations([join(workloads, 'index.d.ts')], workloads, join(out, 'node_modules/@raft-lab/workloads'));
  writeFileSync(join(out, 'package.json'), '{ "type": "commonjs" }\n');

  // All entry points share one bundle, so that they share classes and state. Each is loaded on first use,
  // because `raft-lab/jest` can be loaded only inside Jest.
  const loaders = Object.entries(manifest.exports).map(([name, targets]) => {
    const file = join(root, targets.require.default);
    const bundle = relative(dirname(file), out) || '.';
    writeFileSync(file, `module.exports = require('${bundle}/bundle.js')['${name}']();\n`);
    return `exports['${name}'] = () => require('${targets.default}');`;
  });
  const commonJsLibraries = libraries.filter(
    (name) => manifestIn(join(dist, 'node_modules', name)).type !== 'module',
  );
  await build({
    stdin: { contents: loaders.join('\n'), resolveDir: root },
    outfile: join(out, 'bundle.js'),
    absWorkingDir: root,
    bundle: true,
    platform: 'node',
    format: 'cjs',
    supported: { 'dynamic-import': false },
    external: [...commonJsLibraries, ...Object.keys(manifest.dependencies), '@jest/globals', 'esbuild'],
    // Without this, esbuild would follow the `paths` in tsconfig.json to the TypeScript sources.
    tsconfigRaw: {},
    banner: { js: banner },
    plugins: [replaceImportMeta(dist)],
    logLevel: 'warning',
  });
}

/**
 * Copies the declarations of the entry points, and those that they import. TypeScript takes a declaration file's
 * module format from the nearest package.json, so it cannot use the originals.
 */
function copyDeclarations(entries, from, to) {
  const files = new Set(entries);
  for (const file of files) {
    cpSync(file, join(to, relative(from, file)));
    for (const [, path] of readFileSync(file, 'utf8').matchAll(
      /\b(?:from |import[ (])['"](\.[^'"]+)\.ts['"]/g,
    ))
      files.add(join(dirname(file), `${path}.d.ts`));
  }
}

function replaceImportMeta(dist) {
  const load = ({ path }) => {
    const meta = `importMetaOf(${JSON.stringify(relative(dist, path))})`;
    return { contents: readFileSync(path, 'utf8').replaceAll(/\bimport\.meta\b/g, meta) };
  };
  return { name: 'import.meta', setup: ({ onLoad }) => onLoad({ filter: /\.js$/ }, load) };
}
