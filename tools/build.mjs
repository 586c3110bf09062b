/**
 * Compiles the published packages into `dist/`. Installing from git runs this script with only the root's
 * dependencies, and possibly on Node 20. docs/adr/0008-the-package-contains-its-libraries.md explains the layout.
 */
import { spawnSync } from 'node:child_process';
import { chmodSync, cpSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { buildCommonJs } from './build/commonjs.mjs';
import { copyLibraries } from './build/libraries.mjs';

const root = fileURLToPath(new URL('..', import.meta.url));
const compiler = createRequire(import.meta.url).resolve('typescript/bin/tsc');
const packages = { checker: 'porcupine-ts', workloads: '@raft-lab/workloads', node: '@raft-lab/node' };
/** Data files that the lab reads at run time. The compiler does not copy them. */
const dataFiles = [
  'cli/pinned-node.cjs',
  'cli/pinned-node.json',
  'cli/start.cjs',
  'cli/start-command.cjs',
  'cli/start-node.cjs',
  'cluster/disks/recorder',
  'cluster/docker/init',
  'course/bridge',
  'grade/outputs/page',
  'grade/outputs/page.css',
  'grade/rubric/course',
  'grade/rubric/default',
  'results/report/page',
  'results/serve/page',
];
const manifest = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'));
/** The libraries that the lab imports at run time. The other development dependencies only build it. */
const libraries = Object.keys(manifest.devDependencies).filter(
  (name) => !/^(esbuild|typescript|@types\/.*)$/.test(name),
);

function run(...argv) {
  const { status } = spawnSync(process.execPath, argv, { cwd: root, stdio: 'inherit' });
  if (status !== 0) process.exit(status ?? 1);
}

const inner = join(root, 'dist/node_modules');
for (const folder of [inner, join(root, 'dist/commonjs')]) rmSync(folder, { recursive: true, force: true });
// `make check` checks the types. The declarations that this needs, such as Jest's, may not be installed here.
run(compiler, '-b', 'tsconfig.build.json', '--noCheck');
run('checker/build.mjs', join(root, 'checker/dist'), '--noCheck');
// tsc does not rewrite `.ts` to `.js` in a dynamic import inside a function that has a `using` declaration.
for (const file of readdirSync(join(root, 'dist'), { recursive: true, encoding: 'utf8' })) {
  if (!file.endsWith('.js')) continue;
  const path = join(root, 'dist', file);
  const code = readFileSync(path, 'utf8');
  const fixed = code.replaceAll(/(\bimport\('\.[^']+)\.ts'\)/g, "$1.js')");
  if (fixed !== code) writeFileSync(path, fixed);
}
for (const path of dataFiles) cpSync(join(root, 'lab', path), join(root, 'dist', path), { recursive: true });
cpSync(join(root, 'examples/starters'), join(root, 'dist/starters'), { recursive: true });
for (const [folder, name] of Object.entries(packages))
  for (const part of ['package.json', 'dist'])
    cpSync(join(root, folder, part), join(inner, name, part), {
      recursive: true,
      filter: (path) => !/\.(map|tsbuildinfo)$/.test(path),
    });
const { digestOfSources } = await import(new URL('../dist/support/lab-version.js', import.meta.url).href);
writeFileSync(join(root, 'dist/digest.txt'), digestOfSources(root));
copyLibraries(root, libraries);
await buildCommonJs(root, manifest, libraries);
for (const program of Object.values(manifest.bin)) chmodSync(join(root, program), 0o755);
