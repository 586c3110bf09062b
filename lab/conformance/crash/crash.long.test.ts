/** Runs crash-point test cases against the Python node with deliberate bugs in its storage. */
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { inconclusiveExitCode } from '../../cli/exit-codes.ts';
import { folder, raftLab } from '../../cli/testdata/command-line.ts';
import { retryIf, retryTest } from '../../support/testing/retry-test.ts';
import { isNightly, sample } from '../../support/testing/nightly.ts';

interface StoredResult {
  readonly outcome: string;
  readonly rule: string;
  readonly isAdvice: boolean;
  readonly examined?: Record<string, number>;
  readonly crash?: { readonly calls: readonly string[] };
}

const withBug = (bug: string): string =>
  `python3 ${join(import.meta.dirname, 'testdata/faulty_storage.py')} ${bug}`;
const correct = withBug('Storage');
/** A stall of the lab makes a failure inconclusive. */
const attemptsMax = 3;

async function rules(command: string, testCase: string, ...more: readonly string[]) {
  const cwd = await folder();
  const { exitCode, stdout } = await raftLab(['rules', '--cmd', command, '--only', testCase, ...more], cwd);
  retryIf(exitCode === inconclusiveExitCode, `inconclusive\n${stdout}`);
  const json = await readFile(join(cwd, 'store/rules/rules.json'), 'utf8');
  const [result] = (JSON.parse(json) as { readonly answers: readonly StoredResult[] }).answers;
  return { cwd, exitCode, stdout, result };
}

test.each(
  sample<[string, string, RegExp]>(
    [
      ['ReopensLogAsItIs', 'kill-before-flush', /^LOST: .*`log`/],
      ['ReopensLogAsItIs', 'crash-in-append', /^TORN: .*`log`/],
      ['IgnoresErrors', 'one-write-fails', /^FAULT: .*ENOSPC/],
      ['IgnoresErrors', 'one-write-is-short', /^FAULT: .*`log`/],
      ['RepeatsFailedWrite', 'one-write-fails-part-way', /^FAULT: .*ENOSPC/],
      ['IgnoresErrors', 'one-flush-fails', /^FAULT: .*EIO/],
    ],
    ([, testCase]) => testCase === 'one-write-fails',
  ),
)('%s fails %s', (bug, testCase, call) =>
  retryTest(attemptsMax, async () => {
    expect(await rules(withBug(bug), testCase)).toMatchObject({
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
    const { cwd, stdout, result } = await rules(
      withBug('RewritesSnapshotInPlace'),
      'crash-in-snapshot-install',
    );
    const file = 'store/rules/crash-in-snapshot-install.json';
    expect(stdout).toContain(`replay ${file}`);
    expect(result?.crash?.calls.join()).toContain('`snapshot`');
    // The screen wraps long calls, and may leave out those in the middle.
    expect(stdout.replaceAll(/\s+/g, ' ')).toContain(result?.crash?.calls.at(-1));
    expect(await readFile(join(cwd, 'store/rules/rules.html'), 'utf8')).toContain('<code>snapshot</code>');
    const faulty = await raftLab(['replay', file], cwd);
    retryIf(faulty.exitCode === inconclusiveExitCode, `inconclusive\n${faulty.stdout}`);
    expect(faulty).toMatchObject({ exitCode: 1, stdout: expect.stringContaining('`snapshot`') });
    const fixed = await raftLab(['replay', file, '--cmd', correct], cwd);
    retryIf(fixed.exitCode === inconclusiveExitCode, `inconclusive\n${fixed.stdout}`);
    expect(fixed).toMatchObject({ exitCode: 0 });
  }));

if (isNightly)
  test('a state that ext4 does not leave gives only a hint', () =>
    retryTest(attemptsMax, async () => {
      expect(await rules(withBug('NeverFlushesDirectory'), 'crash-in-truncation')).toMatchObject({
        exitCode: 0,
        result: { outcome: 'broken', isAdvice: true },
      });
    }));

if (isNightly)
  test('--thorough tries every crash state', () =>
    retryTest(attemptsMax, async () => {
      const { result } = await rules(correct, 'crash-in-truncation', '--thorough');
      expect(result?.examined?.crashStates).toBeGreaterThan(2);
      expect(result?.examined?.crashStatesTried).toBe(result?.examined?.crashStates);
    }));
