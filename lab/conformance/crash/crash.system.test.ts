/** Runs crash-point test cases against the Python node with deliberate bugs in its storage. */
import { join } from 'node:path';
import { readFile } from 'node:fs/promises';
import { expect, test } from '@jest/globals';
import { inconclusiveExitCode } from '../../cli/exit-codes.ts';
import { folder, raftLab } from '../../cli/testdata/command-line.ts';
import { retryIf, retryTest } from '../../support/testing/retry-test.ts';
import { storedCases } from '../testdata/stored-cases.ts';
import { sampled } from '../../support/testing/sampled.ts';

const withBug = (bug: string): string =>
  `python3 ${join(import.meta.dirname, 'testdata/faulty_storage.py')} ${bug}`;
const correct = withBug('Storage');
/** A stall of the lab makes a failure inconclusive. */
const attemptsMax = 3;

async function runCase(command: string, testCase: string, ...more: readonly string[]) {
  const cwd = await folder();
  const { exitCode, stdout } = await raftLab(['verify', '--cmd', command, '--only', testCase, ...more], cwd);
  retryIf(exitCode === inconclusiveExitCode, `inconclusive\n${stdout}`);
  const [result] = storedCases(join(cwd, 'store'));
  return { cwd, exitCode, stdout, result };
}

const bugs: [bug: string, testCase: string, call: RegExp][] = [
  ['ReopensLogAsItIs', 'kill-before-flush', /^LOST: .*`log`/],
  ['ReopensLogAsItIs', 'crash-in-append', /^TORN: .*`log`/],
  ['IgnoresErrors', 'one-write-fails', /^FAULT: .*ENOSPC/],
  ['IgnoresErrors', 'one-write-is-short', /^FAULT: .*`log`/],
  ['RepeatsFailedWrite', 'one-write-fails-part-way', /^FAULT: .*ENOSPC/],
  ['IgnoresErrors', 'one-flush-fails', /^FAULT: .*EIO/],
];

test.each(sampled(bugs, (_, at) => at === 2))('%s fails %s', (bug, testCase, call) =>
  retryTest(attemptsMax, async () => {
    expect(await runCase(withBug(bug), testCase)).toMatchObject({
      exitCode: 1,
      result: {
        rule: 'crash-consistency',
        crash: { calls: expect.arrayContaining([expect.stringMatching(call)]) },
      },
    });
  }),
);

test('a failure is shown with its calls, and its reproducer fails until the bug is fixed', () =>
  retryTest(attemptsMax, async () => {
    const { cwd, stdout, result } = await runCase(
      withBug('RewritesSnapshotInPlace'),
      'crash-in-snapshot-install',
    );
    const file = 'store/crash-points/crash-in-snapshot-install.json';
    expect(stdout).toContain(`replay ${file}`);
    expect(result?.crash?.calls.join()).toContain('`snapshot`');
    // The screen wraps long calls, and may leave out those in the middle.
    expect(stdout.replaceAll(/\s+/g, ' ')).toContain(result?.crash?.calls.at(-1));
    expect(await readFile(join(cwd, 'store/crash-points/rules.html'), 'utf8')).toContain(
      '<code>snapshot</code>',
    );
    const faulty = await raftLab(['replay', file], cwd);
    retryIf(faulty.exitCode === inconclusiveExitCode, `inconclusive\n${faulty.stdout}`);
    expect(faulty).toMatchObject({ exitCode: 1, stdout: expect.stringContaining('`snapshot`') });
    const fixed = await raftLab(['replay', file, '--cmd', correct], cwd);
    retryIf(fixed.exitCode === inconclusiveExitCode, `inconclusive\n${fixed.stdout}`);
    expect(fixed).toMatchObject({ exitCode: 0 });
  }));

test('a state that ext4 does not leave gives only advice', () =>
  retryTest(attemptsMax, async () => {
    expect(await runCase(withBug('NeverFlushesDirectory'), 'crash-in-truncation')).toMatchObject({
      exitCode: 0,
      result: { outcome: 'broken', isAdvice: true },
    });
  }));

test('--thorough tries every crash state', () =>
  retryTest(attemptsMax, async () => {
    const { result } = await runCase(correct, 'crash-in-truncation', '--thorough');
    expect(result?.examined?.crashStates).toBeGreaterThan(2);
    expect(result?.examined?.crashStatesTried).toBe(result?.examined?.crashStates);
  }));
