/** Identifies the lab's code. The same relative paths work for the sources and for the compiled package. */
import { createHash } from 'node:crypto';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

const root = join(import.meta.dirname, '../..');
const sourceFolders = ['checker', 'lab', 'node', 'workloads'];
const sourceFile = /\.(c|cjs|css|go|h|json|mjs|mod|scenario|ts|yaml)$/;
/** Hidden files, build output and tests, none of which is part of the lab's behaviour. */
const ignored = /^(\..*|dist|node_modules|store|testdata|testing|.*\.test\.ts)$/;

interface Manifest {
  readonly version: string;
  readonly dependencies: Readonly<Record<string, string>>;
}

function manifestIn(folder: string): Manifest {
  return JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8')) as Manifest;
}

/** Returns the version of the latest release. All commits up to the next release share it. */
export function labVersion(): string {
  return manifestIn(root).version;
}

/** Returns a digest that changes with the lab's code. A checkout and the package built from it have the same one. */
export function labDigest(): string {
  return import.meta.filename.endsWith('.ts')
    ? digestOfSources(root)
    : readFileSync(join(root, 'dist/digest.txt'), 'utf8');
}

/** Hashes the sources of a checkout, and the versions of its libraries. */
export function digestOfSources(checkout: string): string {
  const digest = createHash('sha256').update(JSON.stringify(manifestIn(checkout).dependencies));
  for (const path of sourceFolders.flatMap((folder) => sourcesIn(checkout, folder)).sort())
    digest.update(`\0${path}\0`).update(readFileSync(join(checkout, path)));
  return digest.digest('hex').slice(0, 12);
}

function sourcesIn(checkout: string, folder: string): string[] {
  return readdirSync(join(checkout, folder), { withFileTypes: true })
    .filter(({ name }) => !ignored.test(name))
    .flatMap((entry) => {
      const path = `${folder}/${entry.name}`;
      if (entry.isDirectory()) return sourcesIn(checkout, path);
      return sourceFile.test(entry.name) ? [path] : [];
    });
}
