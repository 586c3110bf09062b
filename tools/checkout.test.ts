/** A checkout must work with the tools that ordinary laptops have. */
import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { expect, test } from '@jest/globals';

const git = (...args: string[]): string => execFileSync('git', args, { encoding: 'utf8' });

test.each(['raft-lab', 'Makefile', 'examples/solved/go.patch'])(
  'Git for Windows checks out %s with LF',
  (file) => {
    expect(git('-c', 'core.autocrlf=true', 'cat-file', '--filters', `HEAD:${file}`)).not.toContain('\r');
  },
);

// Go 1.22, as in Ubuntu 24.04, asks for a toolchain of exactly this name, and "go1.26" does not exist.
test.each(git('ls-files', '*/go.mod').trim().split('\n'))(
  'Go 1.22 can build %s, or download its toolchain',
  (file) => {
    const [, minor, patch] = /^go 1\.(\d+)(\.\d+)?$/m.exec(readFileSync(file, 'utf8')) ?? [];
    expect(Number(minor) <= 22 || patch !== undefined).toBe(true);
  },
);

test('an install from git runs the install script of no dependency', () => {
  const read = (file: string): unknown => JSON.parse(readFileSync(file, 'utf8'));
  const { packages } = read('package-lock.json') as { packages: Record<string, { hasInstallScript?: true }> };
  const denied = Object.entries(packages)
    .filter(([, { hasInstallScript }]) => hasInstallScript)
    .map(([path]) => [path.replace(/^.*node_modules\//, ''), false]);
  expect(read('package.json')).toHaveProperty('allowScripts', Object.fromEntries(denied));
});
