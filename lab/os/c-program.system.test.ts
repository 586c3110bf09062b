import { spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempDisposableSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect } from '@jest/globals';
import { testUnless } from '../support/testing/test-with.ts';

const privateMounts = ['--map-root-user', '--mount'];
const canMount = spawnSync('unshare', [...privateMounts, 'true']).status === 0;
const test = testUnless(canMount ? undefined : 'the tests of noexec mounts need a mount namespace');

const checkoutCache = join(import.meta.dirname, '../../.cache/programs');
const source = JSON.stringify(new URL('../hosts/docker/init', import.meta.url));
const buildAndRun = `
  const { buildProgram } = await import(${JSON.stringify(new URL('c-program.ts', import.meta.url))});
  const program = await buildProgram(new URL(${source}));
  process.getBuiltinModule('child_process').spawnSync(program, { stdio: 'inherit' });`;

/** Builds and runs the init, while the checkout's cache and the named folders are mounted noexec. */
function outputWithNoexec(...names: readonly ('TMPDIR' | 'HOME')[]): string {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'raft-lab-noexec-'));
  const folders = { TMPDIR: join(folder.path, 'tmp'), HOME: join(folder.path, 'home') };
  for (const each of [checkoutCache, ...Object.values(folders)]) mkdirSync(each, { recursive: true });
  const script =
    'for folder; do mount -t tmpfs -o noexec none "$folder"; done; "$0" --conditions=raft-lab:source --input-type=module';
  const noexec = [checkoutCache, ...names.map((name) => folders[name])];
  return spawnSync('unshare', [...privateMounts, 'sh', '-ec', script, process.execPath, ...noexec], {
    env: { PATH: process.env.PATH, ...folders },
    input: buildAndRun,
    encoding: 'utf8',
  }).stderr;
}

test('a program runs although TMPDIR is mounted noexec', () => {
  expect(outputWithNoexec('TMPDIR')).toMatch(/^init: /);
});

test('without a folder from which a program can run, the error names the mount option and the remedy', () => {
  expect(outputWithNoexec('TMPDIR', 'HOME')).toMatch(/mounted noexec.*TMPDIR/);
});
