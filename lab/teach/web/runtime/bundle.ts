/** The esbuild settings with which the simulator and the test cases run in a browser. */
import { extname, join, relative } from 'node:path';
import type { BuildOptions, Plugin } from 'esbuild';
import { labRoot } from '../../../support/lab-root.ts';

const lab = join(labRoot, 'lab');
const builtIns = join(lab, 'teach/web/runtime/worker/node-built-ins.ts');

/** The built-ins of Node that node-built-ins.ts implements. */
const implemented: Readonly<Partial<Record<string, readonly string[]>>> = {
  'node:async_hooks': ['AsyncLocalStorage'],
  'node:events': ['setMaxListeners'],
  'node:zlib': ['crc32'],
};

/** Modules for real nodes share files with the simulator. Each function of Node that they import throws if it is used. */
const nodeBuiltIns: Plugin = {
  name: 'node-built-ins',
  setup(build) {
    build.onResolve({ filter: /^node:/ }, ({ path }) => ({ path, namespace: 'node', sideEffects: false }));
    build.onLoad({ filter: /./, namespace: 'node' }, async ({ path }) => {
      const real = implemented[path] ?? [];
      const others = Object.keys((await import(path)) as object).filter(
        (name) => name !== 'default' && !real.includes(name),
      );
      const contents = [
        `import { unavailable } from ${JSON.stringify(builtIns)};`,
        `export { ${real.join()} } from ${JSON.stringify(builtIns)};`,
        ...others.map((name) => `export const ${name} = /* @__PURE__ */ unavailable('${name} of ${path}');`),
      ];
      return { contents: contents.join('\n'), resolveDir: lab };
    });
  },
};

/**
 * A module named `*-assets.ts` reads files, and exports only data, or functions without parameters that return data.
 * The bundle gets that data instead of the code.
 */
const assets: Plugin = {
  name: 'assets',
  setup(build) {
    build.onLoad({ filter: /-assets\.ts$/ }, async ({ path }) => {
      // The build of the package runs the compiled modules.
      const module = relative(lab, path).replace(/\.ts$/, extname(import.meta.filename));
      const values = (await import(new URL(`../../../${module}`, import.meta.url).href)) as object;
      const exported = Object.entries(values).map(([name, value]) =>
        typeof value === 'function'
          ? `export const ${name} = () => (${JSON.stringify((value as () => unknown)())});`
          : `export const ${name} = ${JSON.stringify(value)};`,
      );
      return { contents: exported.join('\n') };
    });
  },
};

/** The suites import their code for real nodes and for files on demand. A browser has neither, and never asks for it. */
const withoutRealNodes: Plugin = {
  name: 'without-real-nodes',
  setup(build) {
    build.onResolve({ filter: /^\./ }, ({ kind, importer, path }) =>
      kind === 'dynamic-import' && importer.startsWith(join(lab, 'conformance'))
        ? { path, external: true }
        : undefined,
    );
  },
};

export const browserBuild = {
  bundle: true,
  write: false,
  minify: true,
  charset: 'utf8',
  legalComments: 'eof',
  platform: 'browser',
  conditions: ['raft-lab:source'],
  format: 'esm',
  target: 'es2022',
  logLevel: 'silent',
  absWorkingDir: labRoot,
  inject: [join(lab, 'teach/web/runtime/worker/polyfills.ts')],
  plugins: [nodeBuiltIns, withoutRealNodes, assets],
} satisfies BuildOptions;
