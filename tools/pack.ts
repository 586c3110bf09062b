/**
 * Writes the packages' tarballs to `.cache/packs`, after `tools/build.mjs`. npm packs whatever matches a manifest's
 * `files`, so it gets a copy with only the lab's own files and the build output. A plain `npm pack` builds in the
 * same way, but refuses a clone with other files (`prepack.ts`).
 */
import { execFileSync } from 'node:child_process';
import { cpSync, mkdirSync, mkdtempDisposableSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { labRoot } from '../lab/support/lab-root.ts';
import { copyOwnFiles } from '../lab/support/own-files.ts';

const packages = ['.', './checker', './workloads', './node'];
const packs = join(labRoot, '.cache/packs');

rmSync(packs, { recursive: true, force: true });
mkdirSync(packs, { recursive: true });
using copy = mkdtempDisposableSync(join(tmpdir(), 'raft-lab-pack-'));
copyOwnFiles(labRoot, copy.path);
for (const folder of packages)
  cpSync(join(labRoot, folder, 'dist'), join(copy.path, folder, 'dist'), { recursive: true });
execFileSync('npm', ['pack', '--silent', '--ignore-scripts', '--pack-destination', packs, ...packages], {
  cwd: copy.path,
  stdio: 'inherit',
});
