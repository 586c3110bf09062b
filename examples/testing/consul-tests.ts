/** Shared by `consul.system.test.ts` and `consul.soak.test.ts`. */
import { cp, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect } from '@jest/globals';
import { inconclusiveExitCode } from '../../lab/cli/exit-codes.ts';
import { folder, latest, raftLab } from '../../lab/cli/testdata/command-line.ts';
import type { Results } from '../../lab/results/report/results.ts';
import { retryIf } from '../../lab/support/testing/retry-test.ts';
import { testWith } from '../../lab/support/testing/test-with.ts';

export const test = testWith('consul');
export const attemptsMax = 3;

export async function runWith(mode: 'consistent' | 'stale', faults = ['--plan', 'consul/plan.yaml']) {
  const cwd = await folder();
  await cp(join(import.meta.dirname, '../consul'), join(cwd, 'consul'), { recursive: true });
  const adapter = join(cwd, 'consul/consul.yaml');
  await writeFile(adapter, (await readFile(adapter, 'utf8')).replace('consistent', mode));
  const output = await raftLab(['test', '--adapter', adapter, ...faults, '--rate', '100'], cwd);
  retryIf(output.exitCode === inconclusiveExitCode, `inconclusive\n${output.stdout}`);
  retryIf(mode === 'stale' && output.exitCode === 0, 'the stale reads were missed');
  // A failed comparison shows the output.
  expect(output.exitCode === (mode === 'stale' ? 1 : 0) || output).toBe(true);
  const { properties, survived } = JSON.parse(await latest(cwd, 'results.json')) as Results;
  return { ...Object.fromEntries(properties.map(({ name, verdict }) => [name, verdict])), survived };
}
