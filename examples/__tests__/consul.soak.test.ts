/** Tests the YAML adapter and transparent links on Consul, if `consul` is on the PATH. CI tests them on etcd. */
import { cp, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect } from '@jest/globals';
import { inconclusiveExitCode } from '../../lab/cli/exit-codes.ts';
import { folder, latest, raftLab } from '../../lab/cli/testdata/command-line.ts';
import type { Results } from '../../lab/results/report/results.ts';
import { retryIf, retryTest } from '../../lab/support/testing/retry-test.ts';
import { testWith } from '../../lab/support/testing/test-with.ts';

const test = testWith('consul');
const attemptsMax = 3;

async function runWith(mode: 'consistent' | 'stale', faults = ['--plan', 'consul/plan.yaml']) {
  const cwd = await folder();
  await cp(join(import.meta.dirname, '../consul'), join(cwd, 'consul'), { recursive: true });
  const adapter = join(cwd, 'consul/consul.yaml');
  await writeFile(adapter, (await readFile(adapter, 'utf8')).replace('consistent', mode));
  const output = await raftLab(
    ['test', '--adapter', adapter, ...faults, '--rate', '100', '--no-shrink'],
    cwd,
  );
  retryIf(output.exitCode === inconclusiveExitCode, `inconclusive\n${output.stdout}`);
  retryIf(mode === 'stale' && output.exitCode === 0, 'the stale reads were missed');
  // A failed comparison shows the output.
  expect(output.exitCode === (mode === 'stale' ? 1 : 0) || output).toBe(true);
  const { properties, survived } = JSON.parse(await latest(cwd, 'results.json')) as Results;
  return { ...Object.fromEntries(properties.map(({ name, verdict }) => [name, verdict])), survived };
}

test('Consul passes a partition and a kill of its leader', () =>
  retryTest(attemptsMax, async () => {
    expect(await runWith('consistent')).toMatchObject({ linearizable: 'pass', coverage: 'pass' });
  }));

test('Consul is not linearizable with ?stale', () =>
  retryTest(attemptsMax, async () => {
    expect(await runWith('stale')).toMatchObject({ linearizable: 'fail' });
  }));

test('Consul passes membership changes and a snapshot install', () =>
  retryTest(attemptsMax, async () => {
    const results = await runWith('consistent', ['--nemesis', 'membership,fall-behind', '--time', '1']);
    expect(results).toMatchObject({
      linearizable: 'pass',
      membership: 'pass',
      'all-data': 'pass',
    });
    expect(results.survived.membershipChanges).toBeGreaterThanOrEqual(4);
    expect(results.survived.snapshotInstalls).toBeGreaterThan(0);
  }));
