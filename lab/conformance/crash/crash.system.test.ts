/** Runs crash-point test cases against the Python node with deliberate bugs in its storage. */
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { inconclusiveExitCode } from '../../cli/exit-codes.ts';
import { raftLab } from '../../cli/testdata/command-line.ts';
import { retryIf, retryTest } from '../../support/testing/retry-test.ts';
import { withBug, correct, attemptsMax, runCase, bugs, testBugs } from './testdata/crash-tests.ts';
import { sampled } from '../../support/testing/sampled.ts';

testBugs(sampled(bugs, (_, at) => at === 2));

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
