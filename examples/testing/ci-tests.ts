/** Shared by `ci.system.test.ts` and `ci.soak.test.ts`. */
import { cpSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import {
  failedPropertiesIn,
  run,
  runConclusively,
  runUntilFailure,
  succeed,
} from '../../lab/cli/testdata/user-shell.ts';
import { sharedPacks } from '../../lab/cli/testdata/packs.ts';
import { labVersion } from '../../lab/support/lab-version.ts';

export const root = resolve(import.meta.dirname, '../..');
const runners = ['jest-esm', 'ts-jest', 'vitest', 'node-test'];
/** The parent folder of all examples. They share one installation here, which saves time. */
export const directory = mkdtempSync(join(tmpdir(), 'raft-lab-example-'));
export const project = join(directory, 'ci');

beforeAll(() => {
  const filter = (path: string): boolean => !/node_modules|store/.test(path.slice(root.length));
  cpSync(join(root, 'examples/ci'), project, { recursive: true, filter });
  cpSync(join(root, 'examples/runners'), directory, { recursive: true, filter });
  const packages = ['ci', ...runners].flatMap((example) => {
    const manifest = readFileSync(join(directory, example, 'package.json'), 'utf8');
    const { devDependencies = {} } = JSON.parse(manifest) as { devDependencies?: Record<string, string> };
    return Object.entries(devDependencies).map(([name, version]) => `${name}@${version}`);
  });
  const tarball = join(sharedPacks(), `raft-lab-${labVersion()}.tgz`);
  succeed(`npm install --prefix . '${tarball}' ${packages.join(' ')}`, {
    cwd: directory,
    // Saves compiling the optional native code.
    env: { NODE_GYP_FORCE_PYTHON: 'false' },
  });
});
afterAll(() => rmSync(directory, { recursive: true, force: true }));

export function describeRunners(selected: readonly string[]): void {
  describe.each(selected)('the example for %s', (runner) => {
    const cwd = join(directory, runner);

    test('passes with the reference node', async () => {
      expect(await runConclusively(() => run('npm test', { cwd }))).toMatchObject({ status: 0 });
      expect(failedPropertiesIn(cwd)).toEqual([]);
    });

    test('fails with stale reads, and prints the path of the report', async () => {
      const env = { RAFT_LAB_MUTANT: 'stale-reads' };
      expect(await runUntilFailure(() => run('npm test', { cwd, env }))).toEqual({
        status: 1,
        output: expect.stringMatching(/store\/\S+\/report\.html/),
      });
      expect(failedPropertiesIn(cwd)).toContain('linearizable');
    });
  });
}
