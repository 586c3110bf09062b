/** Runs scenario files on real processes, through the testkit, `test` and `replay`. */
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { folder, raftLab } from '../lab/cli/testdata/command-line.ts';
import { retryIf, retryTest } from '../lab/support/testing/retry-test.ts';
import { runScenario } from '../lab/testkit/index.ts';

test('a scenario file passes once a node has printed its line', () =>
  retryTest(3, async () => {
    const out = await folder();
    const file = join(out, 'prints.scenario');
    await writeFile(file, 'let a = follower\nfall-behind a\nwait a prints /"raft":"install"/');
    const result = await runScenario(file, { reference: true, cluster: 'process', out });
    retryIf(result.outcome === 'inconclusive', result.toString());
    expect(result.outcome).toBe('passed');
  }));

test('a failed scenario is saved, and its replay fails on the same node', () =>
  retryTest(3, async () => {
    const cwd = await folder();
    const plan = ['--plan', join(import.meta.dirname, 'scenarios/even-split.scenario')];
    for (const command of [
      ['test', ...plan, '--mutant', 'commits-with-half', '--cluster', 'process'],
      ['replay', 'store/latest/failed.scenario'],
    ]) {
      const { exitCode, stdout } = await raftLab([...command, '--no-shrink'], cwd);
      retryIf(exitCode === 0 || exitCode === 3, stdout);
      expect([exitCode, stdout]).toEqual([1, expect.stringContaining('failed.scenario')]);
    }
  }));
