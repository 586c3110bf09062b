/** Runs scenario files on real processes, through the testkit, `test` and `replay`. */
import { readdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { folder, raftLab, singleNodeCommand } from '../../lab/cli/testdata/command-line.ts';
import { retryIf, retryTest } from '../../lab/support/testing/retry-test.ts';
import { runScenario } from '../../lab/testkit/index.ts';

test('a scenario file passes once a node has printed its line', () =>
  retryTest(3, async () => {
    const out = await folder();
    const file = join(out, 'prints.scenario');
    await writeFile(file, 'let a = follower\nfall-behind a\nwait a prints /"raft":"install"/');
    const result = await runScenario(file, { reference: true, cluster: 'process', out });
    retryIf(result.outcome === 'inconclusive', result.toString());
    expect(result.outcome).toBe('passed');
  }));

test('a failed scenario is shrunk without captured messages, and the printed command fails too', async () => {
  const cwd = await folder();
  // After 20 writes every read of this node is stale, so it fails with any seed and timing.
  const node = ['--cmd', singleNodeCommand, '--env', 'SINGLE_NODE_BUG=reads-are-stale'];
  await writeFile(join(cwd, 'stale.scenario'), 'nodes 1\nrate 200\nsleep 1s');
  const { exitCode, stdout } = await raftLab(['test', '--plan', 'stale.scenario', ...node], cwd);
  expect(exitCode).toBe(1);
  expect((await readdir(join(cwd, 'store'))).filter((name) => name.endsWith('-cmd'))).toHaveLength(1);
  expect((await readdir(join(cwd, 'store/latest'))).join()).not.toContain('shrinking');
  const [, file = ''] = /^ +replay .* replay (\S+\.scenario)$/m.exec(stdout) ?? [];
  expect(await raftLab(['replay', file], cwd)).toMatchObject({ exitCode: 1 });
});
