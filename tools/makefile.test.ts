import { spawnSync, type SpawnSyncReturns } from 'node:child_process';
import { resolve } from 'node:path';
import { expect, test } from '@jest/globals';

function make(...words: readonly string[]): SpawnSyncReturns<string> {
  // The variables of an enclosing make would change the output.
  const env = { PATH: process.env.PATH };
  return spawnSync('make', words, { cwd: resolve(import.meta.dirname, '..'), env, encoding: 'utf8' });
}

const listedBy = (...words: readonly string[]): string[] =>
  make(...words).stdout.match(/(?<=^ {2})[a-z-]+/gm) ?? [];

test('make help fits 24 rows of 80 columns, with the command and the next prompt', () => {
  const rows = make('help').stdout.trimEnd().split('\n');
  expect(rows.length + 2).toBeLessThanOrEqual(24);
  expect(rows.filter(({ length }) => length > 80)).toEqual([]);
  expect(listedBy('help')).toEqual(expect.arrayContaining(['jepsen', 'test', 'check', 'bench']));
});

test('make bench lists every benchmark, and NAME= runs its target with the same variables', () => {
  const names = listedBy('bench');
  expect(names).toContain('checker');
  expect(names.map((name) => `bench-${name}`)).toEqual(
    listedBy('help', 'ALL=1').filter((target) => target.startsWith('bench-')),
  );
  expect(make('--dry-run', 'bench', 'NAME=node', 'QUICK=1').stdout).toContain('bench/node/run.ts --quick');
});

test.each(['bench NAME=chequer', 'bench-chequer'])('make %s is an error that names the typo', (words) => {
  expect(make(...words.split(' '))).toMatchObject({
    status: 2,
    stderr: expect.stringMatching(/"chequer"|[`']bench-chequer/),
  });
});

test('make check passes --output-sync only to a make that has it', () => {
  // MAKE=echo prints the arguments of the inner call, and runs no check.
  const flagsWith = (features: string): string =>
    make('--old-file=node_modules/.installed', 'check', 'MAKE=echo', `.FEATURES=${features}`).stdout;
  expect(flagsWith('jobserver output-sync')).toContain('--keep-going --output-sync check-');
  expect(flagsWith('jobserver')).toContain('--keep-going check-');
});
