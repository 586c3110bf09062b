/** Gives all published packages the version in the first argument, also where one depends on another. */
import { readFileSync, writeFileSync } from 'node:fs';

const [version = ''] = process.argv.slice(2);
if (!/^\d+\.\d+\.\d+$/.test(version)) {
  console.error(`Expected a version such as VERSION=1.2.3, but got "${version}".`);
  process.exit(64);
}
for (const folder of ['.', 'checker', 'node', 'workloads']) {
  const file = new URL(`../${folder}/package.json`, import.meta.url);
  const manifest = JSON.parse(readFileSync(file, 'utf8'));
  manifest.version = version;
  if (manifest.dependencies?.['porcupine-ts']) manifest.dependencies['porcupine-ts'] = version;
  writeFileSync(file, `${JSON.stringify(manifest, null, 2)}\n`);
}
