/** The solution of each lab against each part of the rubric, in real time. */
import { globSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { expect, test } from '@jest/globals';
import { folder, raftLab } from '../../../cli/testdata/command-line.ts';
import { retryIf, retryTest } from '../../../support/testing/retry-test.ts';
import { writePythonSolution } from '../../tutorial/testing/solution.ts';
import { sampled } from '../../../support/testing/sampled.ts';

test.each(sampled(['1.4', '2.6', '3.4', '4.4', '5.5', '6.4']))(
  'the solution up to step %s gets full points for its labs',
  (step) =>
    retryTest(3, async () => {
      const cwd = await folder();
      await writePythonSolution(cwd, step);
      const labs = Array.from({ length: Math.floor(Number(step)) }, (_, at) => at + 1).join();
      const { exitCode, stdout } = await raftLab(['grade', cwd, '--single', '--step', labs], await folder());
      retryIf(exitCode === 3, stdout);
      expect(stdout).toMatch(/ ([1-9]\d+) of \1$/m);
    }),
);

const parts = [
  'contract',
  'election',
  'replication',
  'persistence',
  'reads',
  'exactly-once',
  'snapshots',
  'membership',
];
const selections = [
  ['2.6', '--step=2.6'],
  ['3.4', '--step=3.4'],
  ...Object.entries({ '2.6': 3, '3.4': 4, '4.4': 5, '5.5': 7, '6.4': 8 }).map(
    ([step, count]) => [step, `--part=${parts.slice(0, count).join()}`] as const,
  ),
] as const;

test.each(sampled(selections))('the solution up to step %s passes %s', (step, flag) =>
  retryTest(3, async () => {
    const cwd = await folder();
    await writePythonSolution(cwd, step);
    const { exitCode, stdout } = await raftLab(['verify', flag], cwd);
    retryIf(exitCode === 3, stdout);
    expect(stdout).toMatch(/^PASS /m);
    const files = globSync(join(cwd, 'store/2*/results.json')).toSorted();
    const verdicts = files.map(
      (file) => (JSON.parse(readFileSync(file, 'utf8')) as { verdict: string }).verdict,
    );
    expect(verdicts).toContain('pass');
    expect(verdicts).not.toContain('fail');
    // The selection is stored with the run, so a second check agrees.
    expect(await raftLab(['check', dirname(files.at(-1) ?? '')], cwd)).toMatchObject({ exitCode: 0 });
  }),
);

test('the solution of lab 2 passes the part contract, although it persists nothing', async () => {
  const cwd = await folder();
  await writePythonSolution(cwd, '2.6');
  expect((await raftLab(['verify', '--part', 'contract'], cwd)).stdout).toMatch(/^PASS /m);
});
