/** Expected failures from the command line and the test API, with real processes. */
import { spawnSync } from 'node:child_process';
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { reproducerOfCase } from '../conformance/shrink/shrink-run.ts';
import { writeReproducer } from '../conformance/reproducer/reproducer.ts';
import { readExpectedFailures } from '../conformance/expected/read-file.ts';
import { writeClass } from '../teach/grade/testdata/write-class.ts';
import { retryIf, retryTest } from '../support/testing/retry-test.ts';
import { replayReproducer, runConformanceTests } from '../testkit/index.ts';
import { folder, latest, main, raftLab, testSingleNode } from './testdata/command-line.ts';
import { inconclusiveExitCode } from './exit-codes.ts';

const file = 'expected-failures.yaml';
const accept = ['--expected-failures', file];
const update = [...accept, '--update-expected-failures'];
const entriesIn = async (cwd: string) => (await readExpectedFailures(join(cwd, file)))?.entries;
const oneVote = { case: 'one-vote', rule: 'one-vote-a-term' };
const attemptsMax = 3;

test('rules writes the file and accepts its failure, and verify removes the entry after the fix', async () => {
  const cwd = await folder();
  const rules = (...more: string[]) => raftLab(['rules', '--only', 'one-vote', ...more], cwd);
  const mutant = ['--mutant', 'votes-twice'];
  expect(await rules(...mutant, ...accept)).toMatchObject({ exitCode: 64 });
  expect(await rules(...mutant, ...update)).toMatchObject({ exitCode: 0 });
  expect(await entriesIn(cwd)).toMatchObject([oneVote]);

  const accepted = await rules(...mutant, ...accept);
  expect(accepted).toMatchObject({ exitCode: 0, stdout: expect.stringContaining('TODO') });
  for (const name of ['rules.html', 'rules.json', 'junit.xml', 'summary.md'])
    expect(await readFile(join(cwd, 'store/rules', name), 'utf8')).toContain('TODO');

  await writeReproducer(join(cwd, 'bug.json'), reproducerOfCase('one-vote', 'two votes', undefined));
  expect(await raftLab(['replay', 'bug.json', ...mutant, ...accept], cwd)).toMatchObject({ exitCode: 0 });
  const settings = { mutant: 'votes-twice', expectedFailures: join(cwd, file) };
  expect((await replayReproducer(join(cwd, 'bug.json'), settings)).outcome).toBe('passed');
  expect((await runConformanceTests({ ...settings, only: 'one-vote' })).outcome).toBe('passed');

  expect(await raftLab(['verify', '--reference', '--only', 'one-vote', ...update], cwd)).toMatchObject({
    exitCode: 0,
  });
  expect(await entriesIn(cwd)).toEqual([]);
});

test('a run continues after an expected violation, and check reaches the same result', () =>
  // A run of one second can be inconclusive on a busy machine.
  retryTest(attemptsMax, async () => {
    const cwd = await folder();
    const { exitCode, stdout } = await testSingleNode(cwd, 'reads-are-stale', ...update);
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

test('grade and drill ignore a file of expected failures in a submission', async () => {
  const cwd = await folder();
  const [mutant, name] = ['votes-for-any-log', 'newer-last-term-wins'];
  const item = { name: 'votes', points: 1, says: 'Votes.', rules: [name] };
  const rubric = {
    version: 1,
    title: 'Small',
    parts: [{ name: 'election', says: 'Elects.', items: [item] }],
  };
  await writeClass(cwd, { ada: { name: 'Ada', mutant } }, JSON.stringify(rubric));
  const submission = join(cwd, 'class/ada');
  await writeFile(join(submission, file), JSON.stringify([{ case: name, reason: 'Hard to fix.' }]));
  const node = ['--mutant', mutant, '--cluster', 'process', '--out', '../../store'];
  expect(await raftLab(['rules', ...node, '--only', name, ...accept], submission)).toMatchObject({
    exitCode: 0,
  });

  const drill = ['drill', ...node, '--rubric', '../../rubric.yaml'];
  expect(await raftLab(drill, submission)).toMatchObject({ exitCode: 1 });
  expect(await raftLab([...drill, ...accept], submission)).toMatchObject({ exitCode: 64 });
  const grade = ['grade', 'class', '--rubric', 'rubric.yaml', '--cluster', 'process'];
  const env = { ...process.env, XDG_STATE_HOME: cwd };
  spawnSync(process.execPath, ['--conditions=raft-lab:source', main, ...grade], { cwd, env });
  expect(JSON.parse(await readFile(join(cwd, 'grades/submissions/ada/results.json'), 'utf8'))).toMatchObject({
    score: 0,
    tests: [{ status: 'failed', output: expect.stringContaining(name) }],
  });
});
