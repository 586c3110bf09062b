/** Tests `raft-lab verify` on a course repository: it finds a bug, tries that first, and sees the fix. */
import { spawnSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { folder, raftLab } from '../../lab/cli/testdata/command-line.ts';
import { writeSolution } from './write-solution.ts';

const hasGo = spawnSync('go', ['version']).status === 0;
if (!hasGo)
  process.stderr.write('\nSKIPPED: the tests of verify on a raft.go did not run. They need Go.\n\n');
const testWithGo = hasGo ? test : test.skip;

async function verify(cwd: string, ...args: readonly string[]): Promise<unknown> {
  const { exitCode, stdout } = await raftLab(['verify', ...args, '--json'], cwd);
  return { ...(JSON.parse(stdout) as object), exitCode };
}

testWithGo('finds a bug, replays it first in the next call, and sees that it is fixed', async () => {
  const repository = await folder();
  const reproducer = join(repository, 'store/drill-mistakes/conformance.json');
  const failed = { outcome: 'failed', failed: 'late-append-deletes-nothing' };
  await writeSolution(repository, { bug: 'late-append-cuts' });
  expect(await verify(repository)).toMatchObject({
    exitCode: 1,
    stages: [{ name: 'conformance', ...failed }],
  });
  expect(await verify(repository)).toMatchObject({
    exitCode: 1,
    stages: [{ name: 'last failure', ...failed }],
  });
  expect(existsSync(reproducer)).toBe(true);
  await writeSolution(repository);
  const notTested = expect.arrayContaining([
    expect.objectContaining({
      reason: expect.stringContaining('membership'),
      remedy: expect.not.stringContaining('/status'),
    }),
  ]);
  expect(await verify(repository, '--stage', 'conformance')).toMatchObject({
    exitCode: 0,
    stages: [
      { name: 'last failure', outcome: 'passed' },
      { name: 'conformance', outcome: 'passed', notTested },
    ],
  });
  expect(existsSync(reproducer)).toBe(false);
});

testWithGo('skips the test cases if the messages cannot be mapped, and does not pass', async () => {
  const repository = await folder();
  await writeSolution(repository, { quirk: 'unreadable' });
  expect(await verify(repository, '--stage', 'conformance,crash-points')).toMatchObject({
    exitCode: 3,
    stages: ['conformance', 'crash-points'].map((name) => ({
      name,
      outcome: 'skipped',
      notTested: [{ remedy: expect.stringContaining('--hint') }],
    })),
  });
});

testWithGo('--part runs in virtual time, as grading does, and its failure replays there', async () => {
  const repository = await folder();
  await writeSolution(repository, { bug: 'late-append-cuts' });
  const { failure } = (await verify(repository, '--part', '3b')) as { failure: { links: string[][] } };
  const [, replay = ''] = failure.links.find(([label]) => label === 'replay') ?? [];
  expect(replay).toMatch(/raft-lab sim --course \S+ --rules --only /);
  expect(await raftLab(replay.split(' ').slice(1), repository)).toMatchObject({ exitCode: 1 });
});
