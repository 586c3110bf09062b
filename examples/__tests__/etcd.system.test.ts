/** Tests membership changes from YAML on etcd, if `etcd` is on the PATH. */
import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from '@jest/globals';
import { inconclusiveExitCode } from '../../lab/cli/exit-codes.ts';
import { folder, latest, raftLab } from '../../lab/cli/testdata/command-line.ts';
import { clusterIdOf } from '../../lab/results/run-store/run-into.ts';
import { leftoversOf } from '../../lab/hosts/testdata/leftovers.ts';
import { livingProcesses } from '../../lab/os/proc.ts';
import type { Results } from '../../lab/results/report/results.ts';
import { eventually } from '../../lab/support/testing/eventually.ts';
import { retryIf, retryTest } from '../../lab/support/testing/retry-test.ts';
import { testWith } from '../../lab/support/testing/test-with.ts';

const test = testWith('etcd');
const adapter = join(import.meta.dirname, '../etcd/etcd.yaml');
const command = ['test', '--adapter', adapter, '--nemesis', 'membership,fall-behind', '--time', '1'];

function descendantsOf(ancestor: number, all = livingProcesses()): number[] {
  return all
    .filter(({ parent }) => parent === ancestor)
    .flatMap(({ pid }) => [pid, ...descendantsOf(pid, all)]);
}

test('nothing is left after the lab is killed while a node joins', async () => {
  const cwd = await folder();
  const started = Promise.withResolvers<number>();
  const ended = raftLab(command, cwd, started.resolve);
  const pid = await started.promise;
  const run = (): string => globSync(join(cwd, 'store/*-etcd'))[0] ?? '';
  await eventually(() =>
    expect(readFileSync(join(run(), 'adapter-check/nodes/n4.log'), 'utf8')).toContain('etcd'),
  );
  const runId = `${clusterIdOf(run(), pid)}-check`;
  const [descendants, resources] = [descendantsOf(pid), leftoversOf(runId)];
  process.kill(pid, 'SIGKILL');
  await ended;
  expect(descendants.length).toBeGreaterThan(3);
  expect(resources).not.toEqual([]);
  await eventually(() => {
    expect(livingProcesses().filter((each) => descendants.includes(each.pid))).toEqual([]);
    expect(leftoversOf(runId)).toEqual([]);
  });
});

test('etcd passes membership changes and a snapshot install', () =>
  retryTest(3, async () => {
    const cwd = await folder();
    const output = await raftLab(command, cwd);
    retryIf(output.exitCode === inconclusiveExitCode, `inconclusive\n${output.stdout}`);
    expect(output.exitCode === 0 || output).toBe(true);
    const { survived } = JSON.parse(await latest(cwd, 'results.json')) as Results;
    expect(survived.membershipChanges).toBeGreaterThanOrEqual(4);
    expect(survived.snapshotInstalls).toBeGreaterThan(0);
  }));
