/**
 * Runs the lab's commands as a non-root user. Power cuts then use the recorder, and must
 * expose a node that never flushes. Without the recorder, a check that needs a power cut must not pass.
 */
import { join } from 'node:path';
import { readdirSync, writeFileSync, readFileSync } from 'node:fs';
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { parse } from 'csv-parse/sync';
import { storedCases, verifyCases } from '../../conformance/testdata/stored-cases.ts';
import { shellWord } from '../../support/shell-word.ts';
import { OrdinaryUser } from '../testdata/ordinary-user.ts';
import { referenceCommand } from '../../hosts/reference-node.ts';
import { inconclusiveExitCode } from '../exit-codes.ts';
import { writeClass } from '../../teach/grade/testdata/write-class.ts';

let user: OrdinaryUser;
beforeAll(() => {
  user = new OrdinaryUser();
});
afterAll(() => user[Symbol.dispose]());

/** Runs test cases on real processes. `variables` are assignments to put before the command. */
async function runCases(flags: readonly string[], variables = '') {
  const out = `store/cases-${crypto.randomUUID()}`;
  const words = verifyCases(...flags, '--cluster', 'process', '--out', out).map(shellWord);
  const { exitCode } = await user.run(`${variables} ./raft-lab ${words.join(' ')}`);
  return { exitCode, answers: storedCases(join(user.checkout, out)) };
}

const diskSkip = expect.objectContaining({
  reason: expect.stringContaining('power'),
  remedy: expect.stringContaining('root'),
});

// This test comes first, because the recorder must not have been built yet.
test('without a C compiler, verify skips the test cases that need a power cut, and passes others', async () => {
  const links =
    'mkdir ~/bin && ln -s /usr/bin/* ~/bin && ln -sf /usr/local/bin/* ~/bin && rm -f ~/bin/cc ~/bin/gcc ~/bin/clang';
  expect(await user.run(links)).toMatchObject({ exitCode: 0 });
  const skipped = {
    reason: expect.stringContaining('compiler'),
    remedy: expect.stringContaining('compiler'),
  };
  expect(
    await runCases(['--mutant', 'never-flushes', '--only', 'vote-survives-restart'], 'PATH=~/bin'),
  ).toMatchObject({
    exitCode: 3,
    answers: [{ outcome: 'not-asked', skipped }],
  });
  expect(await runCases(['--mutant', 'never-flushes', '--only', 'one-vote'], 'PATH=~/bin')).toMatchObject({
    exitCode: 0,
    answers: [{ outcome: 'kept' }],
  });
});

test('verify fails a node that never flushes', async () => {
  expect(await runCases(['--mutant', 'never-flushes', '--only', 'log-survives-restart'])).toMatchObject({
    exitCode: 1,
    answers: [{ outcome: 'broken' }],
  });
});

test('verify gives a starter in a read-only folder its first task, and writes nothing there', async () => {
  await user.run('./raft-lab new typescript mine && chmod a-w mine');
  const before = readdirSync(join(user.checkout, 'mine'));
  const verify = 'PATH="$PWD/node_modules/.bin:$PATH" && cd mine && TMPDIR=~ ../raft-lab verify --json';
  const { exitCode, stdout } = await user.run(verify).finally(() => user.run('chmod u+w mine'));
  expect(exitCode).toBe(inconclusiveExitCode);
  expect(JSON.parse(stdout)).toMatchObject({
    stages: [{ name: 'part 1.1a' }],
    failure: { verdict: 'unfinished' },
  });
  expect(readdirSync(join(user.checkout, 'mine'))).toEqual(before);
});

test('test fails a node that never flushes', async () => {
  const { exitCode, stdout } = await user.run(
    './raft-lab test --cluster process --mutant never-flushes --nodes 3 --rate 100 --seed 1 --time 6 --nemesis power-cut --no-shrink --json',
  );
  expect({ exitCode, results: JSON.parse(stdout) as unknown }).toMatchObject({
    exitCode: 1,
    results: { verdict: 'fail' },
  });
});

test('a node whose file operations the recorder cannot follow neither passes nor fails', async () => {
  const [node, ...words] = referenceCommand(
    join(user.checkout, 'node_modules/.bin/node'),
    join(user.checkout, '.cache/reference-node'),
    'never-flushes',
  );
  const script = `touch "$RAFT_DATA/../moved" && mv "$RAFT_DATA/../moved" "$RAFT_DATA" && exec ${node} ${words.join(' ')}`;
  writeFileSync(join(user.checkout, 'moves-a-file.sh'), script);
  expect(await runCases(['--cmd', 'sh moves-a-file.sh', '--only', 'log-survives-restart'])).toMatchObject({
    exitCode: 3,
    answers: [{ outcome: 'not-asked', skipped: diskSkip }],
  });
});

const read = (file: string): string => readFileSync(join(user.checkout, file), 'utf8');

const rubric = `version: 1
title: Disks
parts:
  - name: persistence
    says: Flushes.
    judgedBy: [alive, linearizable]
    items:
      - { name: vote, points: 2, says: Persists its vote., rules: [vote-survives-restart] }
      - { name: log, points: 3, says: Persists its log., plan: lab/teach/grade/rubric/default/power-cut.yaml, seeds: [1] }
  - name: elections
    says: Votes.
    items:
      - { name: once, points: 1, says: Votes once., rules: [one-vote] }
`;

async function grade(variables = '') {
  const { exitCode } = await user.run(
    `${variables} ./raft-lab grade class --rubric rubric.yaml --clock real --out grades -j 1`,
  );
  return { exitCode, rows: parse(read(`grades/grades.csv`), { columns: true }) };
}

test('grade fails items that need a power cut, but leaves them ungraded without disks', async () => {
  await writeClass(user.checkout, { a: { name: 'A', mutant: 'never-flushes' } }, rubric);
  expect(await grade('RAFT_LAB_DISKS=none')).toMatchObject({
    exitCode: 3,
    rows: [{ score: '', maximum: '6', persistence: '', elections: '1' }],
  });
  expect(await grade()).toMatchObject({
    exitCode: 0,
    rows: [{ score: '1', maximum: '6', persistence: '0', elections: '1' }],
  });
});
