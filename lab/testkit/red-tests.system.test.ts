/** What real test runners print and leave behind when a test fails. */
import { spawnSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { mkdtempDisposable } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { runsOf } from '../results/serve/stored-runs.ts';

const root = join(import.meta.dirname, '../..');
const file = join(import.meta.dirname, 'testdata/failing-tests.mjs');
const jestConfig = {
  rootDir: root,
  roots: [import.meta.dirname],
  testMatch: [file],
  testTimeout: 60_000,
  extensionsToTreatAsEsm: ['.ts'],
  testEnvironmentOptions: { customExportConditions: ['raft-lab:source', 'node'] },
};

async function jestArguments(): Promise<string[]> {
  const own = (await import(join(root, 'jest.config.mjs'))) as { default: { transform: unknown } };
  const config = JSON.stringify({ ...jestConfig, transform: own.default.transform });
  return ['--experimental-vm-modules', join(root, 'node_modules/jest/bin/jest.js'), '-i', '--config', config];
}

test.each<[string, () => Promise<string[]>]>([
  ['Jest', jestArguments],
  ['node:test', () => Promise.resolve(['--conditions=raft-lab:source', '--test', file])],
])(
  'in %s, only a failed test prints its report, and its cluster is stopped',
  async (_runner, argumentsOf) => {
    await using folder = await mkdtempDisposable(join(tmpdir(), 'raft-lab-red-'));
    const { JEST_WORKER_ID: _, ...env } = process.env;
    const { status, stdout, stderr } = spawnSync(process.execPath, await argumentsOf(), {
      cwd: folder.path,
      env,
      encoding: 'utf8',
      timeout: 180_000,
    });
    const output = stdout + stderr;
    expect({ status, output }).toEqual({ status: 1, output: expect.stringContaining('an ordinary failure') });
    const printed = output.match(/raft-lab: .*/g) ?? [];
    expect(printed).toEqual([expect.stringMatching(/store\/\w+-red-before-its-cleanup\/report\.html$/)]);
    expect(existsSync(join(folder.path, printed[0]?.split(' ').at(-1) ?? ''))).toBe(true);
    const runs = await runsOf(join(folder.path, 'store'));
    expect(runs.map(({ state }) => state.kind)).toEqual(['judged', 'judged']);
  },
);
