/**
 * Compiles the published packages into `dist/`: the lab, its data files, and in `dist/node_modules` the
 * workspace packages that it imports. Installing from git runs this script with only the root's dependencies.
 */
import { spawnSync } from 'node:child_process';
import { chmodSync, cpSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';

const root = fileURLToPath(new URL('..', import.meta.url));
const compiler = createRequire(import.meta.url).resolve('typescript/bin/tsc');
const packages = { checker: 'porcupine-ts', workloads: '@raft-lab/workloads', node: '@raft-lab/node' };
/** Data files that the lab reads at run time. The compiler does not copy them. */
const dataFiles = [
  'cli/start.cjs',
  'course/bridge',
  'grade/outputs/page',
  'grade/outputs/page.css',
  'grade/rubric/course',
  'grade/rubric/default',
  'results/report/page',
  'results/serve/page',
];

function run(...argv) {
  const { status } = spawnSync(process.execPath, argv, { cwd: root, stdio: 'inherit' });
  if (status !== 0) process.exit(status ?? 1);
}

run(compiler, '-b', 'tsconfig.build.json');
run('checker/build.mjs');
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
const inner = join(root, 'dist/node_modules');
rmSync(inner, { recursive: true, force: true });
for (const [folder, name] of Object.entries(packages))
  for (const part of ['package.json', 'dist'])
    cpSync(join(root, folder, part), join(inner, name, part), { recursive: true });
for (const program of ['cli/start.cjs', 'node_modules/porcupine-ts/dist/cli/main.js'])
  chmodSync(join(root, 'dist', program), 0o755);
