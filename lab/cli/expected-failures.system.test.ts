/** Expected failures from the command line and the test API, with real processes. */
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { reproducerOfCase } from '../conformance/shrink/shrink-run.ts';
import { writeReproducer } from '../conformance/reproducer/reproducer.ts';
import { readExpectedFailures } from '../prepare/read-expected-failures.ts';
import { retryIf, retryTest } from '../support/testing/retry-test.ts';
import { replayReproducer, runConformanceTests } from '../testkit/index.ts';
import { folder, latest, raftLab, testSingleNode } from './testdata/command-line.ts';
import { inconclusiveExitCode } from './exit-codes.ts';

const file = 'expected-failures.yaml';
const accept = ['--expected-failures', file];
const update = [...accept, '--update-expected-failures'];
const entriesIn = async (cwd: string) => (await readExpectedFailures(join(cwd, file)))?.entries;
const oneVote = { case: 'one-vote', rule: 'one-vote-a-term' };
const attemptsMax = 3;

test('verify writes the file, accepts its failure, and removes the entry after the fix', async () => {
  const cwd = await folder();
  const verify = (...more: string[]) => raftLab(['verify', '--only', 'one-vote', ...more], cwd);
  const mutant = ['--mutant', 'votes-twice'];
  expect(await verify(...mutant, ...accept)).toMatchObject({ exitCode: 64 });
  expect(await verify(...mutant, ...update)).toMatchObject({ exitCode: 0 });
  expect(await entriesIn(cwd)).toMatchObject([oneVote]);

  const accepted = await verify(...mutant, ...accept);
  expect(accepted).toMatchObject({ exitCode: 0, stdout: expect.stringContaining('1 expected failure') });
  for (const name of ['rules.html', 'rules.json', 'junit.xml', 'summary.md'])
    expect(await readFile(join(cwd, 'store/conformance', name), 'utf8')).toContain('TODO');

  await writeReproducer(join(cwd, 'bug.json'), reproducerOfCase('one-vote', 'two votes', undefined));
  expect(await raftLab(['replay', 'bug.json', ...mutant, ...accept], cwd)).toMatchObject({ exitCode: 0 });
  const settings = { mutant: 'votes-twice', expectedFailures: join(cwd, file) };
  expect((await replayReproducer(join(cwd, 'bug.json'), settings)).outcome).toBe('passed');
  expect((await runConformanceTests({ ...settings, only: 'one-vote' })).outcome).toBe('passed');

  expect(await verify('--reference', ...update)).toMatchObject({
    exitCode: 0,
  });
  expect(await entriesIn(cwd)).toEqual([]);
});

test('a run continues after an expected violation, and check reaches the same result', () =>
  // A run of one second can be inconclusive on a busy machine.
  retryTest(attemptsMax, async () => {
    const cwd = await folder();
    const { exitCode, stdout } = await testSingleNode(cwd, 'ten-reads-are-stale', ...update);
    retryIf(exitCode === inconclusiveExitCode, `inconclusive\n${stdout}`);
    expect(exitCode).toBe(0);
    expect(await entriesIn(cwd)).toContainEqual(expect.objectContaining({ property: 'linearizable' }));
    expect(JSON.parse(await latest(cwd, 'results.json'))).toMatchObject({
      verdict: 'fail',
      exitCode: 1,
      expectedFailures: { exitCode: 0, unexpected: [] },
    });
    expect(await latest(cwd, 'junit.xml')).toContain('failures="0"');
    expect(await latest(cwd, 'summary.md')).toMatch(/^## PASS/);
    expect(await raftLab(['check', 'store/latest', ...accept], cwd)).toMatchObject({ exitCode: 0 });
    expect(await raftLab(['check', 'store/latest'], cwd)).toMatchObject({ exitCode: 1 });
    expect(await latest(cwd, 'summary.md')).toMatch(/^## FAIL[^]*^ +[\d.]+ m?s +\S/m);
  }));

test('an accepted stale read does not pass a node that never returns a write again', async () => {
  const cwd = await folder();
  await writeFile(join(cwd, file), '- { property: linearizable, harm: stale-read, reason: by design }');
  expect(await testSingleNode(cwd, 'reads-are-stale', ...accept)).toMatchObject({
    exitCode: inconclusiveExitCode,
    stdout: expect.stringContaining('no settled read'),
  });
});
