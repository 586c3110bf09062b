/** Runs conformance tests against a real node from within a Jest test. */
import { expect, jest, test } from '@jest/globals';
import { selectDisks } from '../hosts/testdata/select-disks.ts';
import { selectCases } from '../conformance/cases/all-cases.ts';
import { LabError } from '../support/lab-error.ts';
import { runConformanceTests } from './index.ts';

test('a correct node passes', async () => {
  const results = await runConformanceTests({ only: '5.4.1' });
  expect(results).toPassConformanceTests();
  expect(() => expect(results).not.toPassConformanceTests()).toThrow(
    new RegExp(`\\b${selectCases('5.4.1').length}\\b`),
  );
});

test('a faulty node fails with the rule and the transcript', async () => {
  const results = await runConformanceTests({
    mutant: 'compares-logs-by-length',
    only: 'newer-last-term-wins',
  });
  expect(results).not.toPassConformanceTests();
  expect(() => expect(results).toPassConformanceTests()).toThrow(/RequestVote.*§5\.4\.1/s);
});

test('a node that does not start rejects with its exit code and output', async () => {
  const running = runConformanceTests({ command: `node -e "throw new Error('no disk')"`, only: '5.4.1' });
  await expect(running).rejects.toThrow(/n1.*code 1\b.*no disk/s);
});

test('a node that never flushes does not pass, and the skip is printed if power cuts are unavailable', async () => {
  using _disks = selectDisks('none');
  const printed = jest.spyOn(process.stderr, 'write').mockReturnValue(true);
  const results = await runConformanceTests({
    mutant: 'never-flushes',
    cluster: 'process',
    only: 'log-survives-restart',
  });
  const text = printed.mock.calls.map(([chunk]) => String(chunk)).join('');
  printed.mockRestore();
  expect(() => expect(results).toPassConformanceTests()).toThrow();
  expect(results.skipped.map(({ name }) => name)).toEqual(['log-survives-restart']);
  for (const { remedy } of results.skipped) expect(text).toContain(remedy);
});

test('the matcher rejects a value that is not a result', () => {
  expect(() => expect(runConformanceTests).toPassConformanceTests()).toThrow(LabError);
});
