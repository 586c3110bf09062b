/** `test --thorough` and `test --manual`. */
import { expect, test } from '@jest/globals';
import type { Results } from '../results/report/results.ts';
import { phaseLabels } from '../run/progress.ts';
import { retryIf, retryTest } from '../support/testing/retry-test.ts';
import { inconclusiveExitCode } from './exit-codes.ts';
import { brief, folder, interruptAt, raftLab, singleNodeCommand } from './testdata/command-line.ts';

const search = ['test', '--cmd', singleNodeCommand, ...brief(), '--no-shrink', '--json'];
const resultsIn = (stdout: string): Results[] =>
  (stdout.match(/^\{$[^]*?^\}$/gm) ?? []).map((text) => JSON.parse(text) as Results);

test.concurrent('--thorough goes on with consecutive seeds until Ctrl-C', () =>
  retryTest(3, async () => {
    const { exitCode, stdout, stderr } = await raftLab(
      [...search, '--thorough'],
      await folder(),
      interruptAt('Run 3'),
    );
    retryIf(
      resultsIn(stdout)
        .slice(0, 2)
        .some(({ verdict }) => verdict === 'undecided'),
      `exit code ${exitCode}`,
    );
    expect(stderr).toContain('Run 3');
    expect(resultsIn(stdout).slice(0, 2)).toMatchObject([1, 2].map((seed) => ({ seed, verdict: 'pass' })));
    expect(resultsIn(stdout).length).toBeLessThanOrEqual(3);
  }));

test.concurrent('no run starts after the time of --for', () =>
  retryTest(3, async () => {
    const { exitCode, stdout } = await raftLab([...search, '--for', '1s'], await folder());
    retryIf(exitCode === inconclusiveExitCode, stdout);
    expect([exitCode, resultsIn(stdout).length]).toEqual([0, 1]);
  }));

test.each([
  [['--manual', '--time', '5'], /--time.*--manual/],
  [['--manual', '--nodes', '12'], /--nodes.*9.*12/],
  [['--for', '1m', '--plan', 'plan.yaml'], /--for.*--plan/],
])('test %j is a usage error', async (args, message) => {
  expect(await raftLab(['test', ...args])).toMatchObject({
    exitCode: 64,
    stderr: expect.stringMatching(message),
  });
});

test('a run that could not be checked in memory does not start', async () => {
  const args = ['test', '--cmd', singleNodeCommand, ...brief('--time', '24h', '--rate', '10000')];
  expect(await raftLab(args, await folder(), interruptAt(phaseLabels.faults))).toMatchObject({
    exitCode: 64,
    stderr: expect.stringContaining('--max-old-space-size='),
  });
});
