/**
 * The alias `sim` end to end: a failing seed prints a command that reproduces the same run in another process.
 * @background
 */
import { execFile } from 'node:child_process';
import { mkdir, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import type { CampaignResult } from '../../sim/campaign/campaign.ts';

const main = join(import.meta.dirname, '../main.ts');

let directory: string;
beforeAll(async () => {
  directory = await mkdtemp(join(tmpdir(), 'raft-lab-sim-'));
});
afterAll(() => rm(directory, { recursive: true, force: true }));

function raftLab(
  args: readonly string[],
  cwd = directory,
): Promise<{ exitCode: number; stdout: string; stderr: string }> {
  return new Promise((resolve) => {
    const child = execFile(
      process.execPath,
      ['--conditions=raft-lab:source', main, ...args],
      { cwd },
      (_error, stdout, stderr) => resolve({ exitCode: child.exitCode ?? NaN, stdout, stderr }),
    );
  });
}

test('a failing seed prints a command that reproduces the run exactly', async () => {
  const mutant = ['--mutant', 'commits-what-anyone-holds'];
  const campaign = await raftLab(['sim', '--seeds', '2', '--time', '12', '--rate', '40', ...mutant]);
  expect(campaign.exitCode).toBe(1);
  const { failures } = JSON.parse(
    await readFile(join(directory, 'store/sim-latest.json'), 'utf8'),
  ) as CampaignResult;
  const [failure] = failures;
  if (failure === undefined) throw new Error('no run failed');
  const { seed, property, digest, replay } = failure;
  expect(replay).toBe(`raft-lab replay store/sim-latest/seed-${seed}`);
  expect(campaign.stdout).toMatch(/^FAIL [^]* raft-lab replay store\/[^]*report\.html\n$/m);

  const again = await raftLab(replay.split(' ').slice(1));
  expect(again.exitCode).toBe(1);
  expect(again.stderr).toContain(`seed ${seed}, digest ${digest}: fail\n`);
  const results = JSON.parse(await readFile(join(directory, 'store/latest/results.json'), 'utf8')) as {
    readonly properties: readonly { readonly name: string; readonly verdict: string }[];
  };
  // Only the violated invariant is reported. The resulting exit of the node is not a second failure.
  expect(results.properties.filter(({ verdict }) => verdict === 'fail')).toMatchObject([{ name: property }]);
});

test('a passing seed has the same digest in its replay', async () => {
  const args = ['sim', '--seed', '3', '--time', '12', '--rate', '40'];
  const once = await raftLab(args);
  const again = await raftLab(['replay', 'store/latest']);
  expect(once.exitCode).toBe(0);
  expect(once.stderr).toMatch(/seed 3, digest [0-9a-f]{16}: pass\n/);
  expect(again.stderr).toBe(once.stderr);
});

test('in the folder of a node that cannot be simulated, the reference node is tested only on request', async () => {
  // Too deep for the other tests to find it.
  const project = join(directory, 'a/b/c/project');
  await mkdir(project, { recursive: true });
  await writeFile(join(project, 'raft-lab.json'), JSON.stringify({ name: 'my-raft', command: './node' }));
  const args = ['sim', '--seed', '3', '--time', '2'];
  const [refused, asked] = await Promise.all([
    raftLab(args, project),
    raftLab([...args, '--reference'], project),
  ]);
  expect(refused).toMatchObject({
    exitCode: 64,
    stderr: expect.stringMatching(/my-raft[^]*raft-lab test/),
  });
  expect(asked).toMatchObject({ exitCode: 0, stdout: expect.stringContaining('raft-lab replay store/') });
});
