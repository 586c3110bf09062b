import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { inconclusiveExitCode } from '../../../cli/exit-codes.ts';
import { folder, raftLab } from '../../../cli/testdata/command-line.ts';
import { retryIf, retryTest } from '../../../support/testing/retry-test.ts';
import { storedCases } from '../../testdata/stored-cases.ts';

export const withBug = (bug: string): string =>
  `python3 ${join(import.meta.dirname, 'faulty_storage.py')} ${bug}`;
export const correct = withBug('Storage');
/** A stall of the lab makes a failure inconclusive. */
export const attemptsMax = 3;

export async function runCase(command: string, testCase: string, ...more: readonly string[]) {
  const cwd = await folder();
  const { exitCode, stdout } = await raftLab(['verify', '--cmd', command, '--only', testCase, ...more], cwd);
  retryIf(exitCode === inconclusiveExitCode, `inconclusive\n${stdout}`);
  const [result] = storedCases(join(cwd, 'store'));
  return { cwd, exitCode, stdout, result };
}

export const bugs: [bug: string, testCase: string, call: RegExp][] = [
  ['ReopensLogAsItIs', 'kill-before-flush', /^LOST: .*`log`/],
  ['ReopensLogAsItIs', 'crash-in-append', /^TORN: .*`log`/],
  ['IgnoresErrors', 'one-write-fails', /^FAULT: .*ENOSPC/],
  ['IgnoresErrors', 'one-write-is-short', /^FAULT: .*`log`/],
  ['RepeatsFailedWrite', 'one-write-fails-part-way', /^FAULT: .*ENOSPC/],
  ['IgnoresErrors', 'one-flush-fails', /^FAULT: .*EIO/],
];

export function testBugs(rows: typeof bugs): void {
  test.each(rows)('%s fails %s', (bug, testCase, call) =>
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
}
