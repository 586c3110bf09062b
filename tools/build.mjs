/**
 * Compiles the published packages into `dist/`. Installing from git runs this script with only the root's
 * dependencies. docs/adr/0008-a-conventional-npm-package.md explains the layout.
 */
import { spawnSync } from 'node:child_process';
import { chmodSync, cpSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join, relative } from 'node:path';
import { fileURLToPath } from 'node:url';
import { copyOwnFiles, ownFiles } from '../lab/support/own-files.ts';
import { buildCommonJs } from './build/commonjs.mjs';

const root = fileURLToPath(new URL('..', import.meta.url));
const dist = join(root, 'dist');
const compiler = join(createRequire(import.meta.url).resolve('typescript-native/package.json'), '../bin/tsc');
const packages = { checker: 'porcupine-ts', workloads: '@raft-lab/workloads', node: '@raft-lab/node' };
/** Data files that the lab reads at run time. The compiler does not copy them. */
const dataFiles = [
  'cli/exit-on-crash.cjs',
  'cli/pinned-node.cjs',
  'cli/pinned-node.json',
  'cli/relay.cjs',
  'cli/start.cjs',
  'cli/start-command.cjs',
  'cli/start-node.cjs',
  'disks/recorder',
  'hosts/docker/init',
  'cli/new-adapter.yaml',
  'cli/handout/templates',
  'teach/raftgo/bridge',
  'scenario/catalogue',
  'teach/tutorial/steps.yaml',
  'teach/grade/outputs/page',
  'teach/grade/outputs/page.css',
  'teach/grade/rubric/course',
  'teach/grade/rubric/default',
  'results/report/page',
  'results/serve/page',
  'teach/web/playground/page/page.css',
];
const manifest = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'));

function run(...argv) {
  const { status } = spawnSync(process.execPath, argv, { cwd: root, stdio: 'inherit' });
  if (status !== 0) process.exit(status ?? 1);
}

/** The compiler takes every source in a folder. This removes its output for those that are not the lab's own. */
function removeForeignOutput(sources, out) {
  const stemOf = (path) => path.replace(/\.(?:d\.ts|js\.map|js|ts)$/, '');
  const own = new Set(ownFiles(sources).map(stemOf));
  for (const path of readdirSync(out, { recursive: true, encoding: 'utf8' })) {
    // The checker's CommonJS bundle has a copy of each declaration.
    const stem = stemOf(path.replace(/^required\//, ''));
    if (own.has(stem) || !/\.(?:js|json|map|ts)$/.test(path)) continue;
    if (path.endsWith('.js'))
      console.warn(`Left out ${relative(root, join(sources, stem))}.ts, which git does not track.`);
    rmSync(join(out, path));
  }
}

// The compiler would leave the output of deleted sources behind.
for (const folder of ['.', ...Object.keys(packages)])
  rmSync(join(root, folder, 'dist'), { recursive: true, force: true });
// `make check` checks the types. The declarations that this needs, such as Jest's, may not be installed here.
run(compiler, '-b', 'tsconfig.build.json', '--force', '--noCheck');
run('checker/build.mjs', join(root, 'checker/dist'), '--noCheck');
removeForeignOutput(join(root, 'lab'), dist);
for (const folder of Object.keys(packages))
  removeForeignOutput(join(root, folder), join(root, folder, 'dist'));
const isData = (path) =>
  dataFiles.some((data) => `${path}/`.startsWith(`${data}/`)) && !/\/page\/[^/]+\.ts$/.test(path);
copyOwnFiles(join(root, 'lab'), dist, isData);
copyOwnFiles(join(root, 'examples/starters'), join(dist, 'starters'));
for (const [folder, name] of Object.entries(packages))
  for (const part of ['package.json', 'dist'])
    cpSync(join(root, folder, part), join(dist, 'node_modules', name, part), {
      recursive: true,
      filter: (path) => !/\.(map|tsbuildinfo)$/.test(path),
    });
const { digestOfSources } = await import(new URL('../dist/support/lab-version.js', import.meta.url).href);
writeFileSync(join(dist, 'digest.txt'), digestOfSources(root));
const { bundleScript, packagedScript, scriptNames } = await import(
  new URL('../dist/results/report/page-script.js', import.meta.url).href
);
for (const name of scriptNames) writeFileSync(packagedScript(name), bundleScript(name));
const { packagedPage, playgroundPage } = await import(
  new URL('../dist/teach/web/playground/build-page.js', import.meta.url).href
);
writeFileSync(packagedPage, await playgroundPage());
const { packagedSite, tutorialSite, writeSite } = await import(
  new URL('../dist/cli/handout/tutorial-site.js', import.meta.url).href
);
await writeSite(await tutorialSite(), packagedSite);
await buildCommonJs(root, manifest);
for (const program of Object.values(manifest.bin)) chmodSync(join(root, program), 0o755);
