/**
 * Compiles the package into `dist/`, or into the folder given as first argument. Further arguments go to tsc.
 * The output is ES modules with type declarations, a CommonJS bundle for `require`, and a bundle of the CLI.
 * Bundling cuts the CLI's start-up time by a third, and takes in its one library, so the package has no dependencies.
 */
import { spawnSync } from 'node:child_process';
import { cpSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { build } from 'esbuild';

const home = fileURLToPath(new URL('.', import.meta.url));
const [out = join(home, 'dist'), ...compilerFlags] = process.argv.slice(2);

const compiler = join(createRequire(import.meta.url).resolve('typescript-native/package.json'), '../bin/tsc');
const argv = [compiler, '-p', join(home, 'tsconfig.build.json'), '--outDir', out, ...compilerFlags];
const { status } = spawnSync(process.execPath, argv, { stdio: 'inherit' });
if (status !== 0) process.exit(status ?? 1);

const bundledLicense = new URL('LICENSE', import.meta.resolve('@exodus/bytes/encoding-lite.js'));
const bundle = { bundle: true, platform: 'node', target: 'node26', logLevel: 'warning', absWorkingDir: home };
await build({
  ...bundle,
  entryPoints: ['cli/main.ts'],
  format: 'esm',
  allowOverwrite: true,
  footer: { js: `/* Contains code of @exodus/bytes.\n\n${readFileSync(bundledLicense, 'utf8')}*/` },
  outfile: join(out, 'cli/main.js'),
});
const required = join(out, 'required');
await build({ ...bundle, entryPoints: ['index.ts'], format: 'cjs', outfile: join(required, 'index.js') });
writeFileSync(join(required, 'package.json'), '{ "type": "commonjs" }\n');
for (const file of readdirSync(out, { recursive: true }))
  if (file.endsWith('.d.ts') && !file.startsWith('required')) cpSync(join(out, file), join(required, file));
