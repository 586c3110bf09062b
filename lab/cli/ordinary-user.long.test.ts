/** The three uses of the lab without root. Nothing that needs a power cut may pass or earn points there. */
import { existsSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { parse } from 'csv-parse/sync';
import { describeWithEngine } from '../cluster/docker/testing/test-engine.ts';
import { layClass } from '../grade/testdata/lay-class.ts';
import type { Results } from '../report/results.ts';
import { needsDiskFaults } from '../rules/question.ts';
import { chosenQuestions } from '../rules/questions/questions.ts';
import { OrdinaryUser } from './testdata/ordinary-user.ts';

const describeContainers = await describeWithEngine();

let user: OrdinaryUser;
beforeAll(() => {
  user = new OrdinaryUser();
});
afterAll(() => user[Symbol.dispose]());

const read = (file: string): string => readFileSync(join(user.checkout, file), 'utf8');
const latestResults = () => JSON.parse(read('store/latest/results.json')) as Results;
const diskSkip = expect.objectContaining({
  reason: expect.stringContaining('power cuts'),
  remedy: expect.stringContaining('root'),
});

test('make jepsen passes with processes, and reports the disk faults as skipped', async () => {
  const { exitCode, stdout } = await user.run('make jepsen CLUSTER=process NODES=3 TIME=30 SEED=1');
  expect({ exitCode, stdout }).toMatchObject({ exitCode: 0 });
  expect(latestResults()).toMatchObject({
    proxy: { name: 'built-in' },
    skipped: expect.arrayContaining([diskSkip]),
  });
  expect(read('store/latest/junit.xml')).toMatch(/<skipped [^>]*power cuts/);
});

describeContainers('in the group that may use the engine', () => {
  test('make jepsen passes in containers through Toxiproxy, with disk faults', async () => {
    const socket = '/var/run/docker.sock';
    const gid = existsSync(socket) ? statSync(socket).gid : undefined;
    const { exitCode, stdout, stderr } = await user.run(
      'make jepsen CLUSTER=docker NODES=3 TIME=30 SEED=1',
      gid,
    );
    expect({ exitCode, stdout, stderr }).toMatchObject({ exitCode: 0 });
    const { cluster, proxy, skipped } = latestResults();
    expect({ cluster, proxy }).toMatchObject({ cluster: 'docker', proxy: { name: 'toxiproxy' } });
    if (existsSync('/dev/loop-control')) expect(skipped).not.toContainEqual(diskSkip);
  });
});

test('rules skips the test cases that need a power cut, and passes the others', async () => {
  const only = 'one-vote,votes-remembered';
  const { exitCode } = await user.run(
    `./raft-lab rules --mutant never-flushes --only ${only} --out store/rules`,
  );
  const { answers } = JSON.parse(read('store/rules/rules.json')) as { answers: { name: string }[] };
  const expected = chosenQuestions(only).map((question) =>
    needsDiskFaults(question, false)
      ? { name: question.name, outcome: 'not-asked', skipped: diskSkip }
      : { name: question.name, outcome: 'kept' },
  );
  expect(new Set(expected.map(({ outcome }) => outcome))).toEqual(new Set(['kept', 'not-asked']));
  for (const one of expected) expect(answers.find(({ name }) => name === one.name)).toMatchObject(one);
  expect(exitCode).toBe(0);
});

test('grade gives neither points nor zero for a power cut', async () => {
  const rubric = `version: 1
title: Disks
parts:
  - name: persistence
    says: Flushes.
    judgedBy: [alive, linearizable]
    items:
      - { name: vote, points: 2, says: Keeps its vote., rules: [vote-survives-restart] }
      - { name: log, points: 3, says: Keeps its log., plan: lab/grade/rubric/default/power-cut.yaml, seeds: [1] }
  - name: elections
    says: Votes.
    items:
      - { name: once, points: 1, says: Votes once., rules: [one-vote] }
`;
  await layClass(user.checkout, { a: { mutant: 'never-flushes' } }, rubric);
  const { exitCode } = await user.run(
    './raft-lab grade class --rubric rubric.yaml --cluster process --out grades -j 1',
  );
  expect(parse(read('grades/grades.csv'), { columns: true })).toMatchObject([
    { score: '1', maximum: '1', persistence: '', elections: '1' },
  ]);
  expect(exitCode).toBe(3);
});

test('a Jest test can partition a cluster, and is refused a power cut', async () => {
  writeFileSync(
    join(user.checkout, 'lab/mine.test.ts'),
    `import { expect, test } from '@jest/globals';
import { runWorkload, startCluster } from 'raft-lab/jest';

test('partition', async () => {
  await using cluster = await startCluster({ cluster: 'process', mutant: 'never-flushes' });
  const history = await runWorkload(cluster, {
    async during() {
      await expect(cluster.cutPower('all')).rejects.toMatchObject({ code: 'environment' });
      const cut = await cluster.partition('leader');
      await cluster.leader({ except: cut.nodes[0] });
      await cluster.heal();
      await cluster.sleep(500);
    },
  });
  expect(history).toBeLinearizable();
});
`,
  );
  const { stdout, stderr } = await user.run('make test TESTS=lab/mine.test.ts');
  expect({ stdout, stderr }).toMatchObject({ stdout: expect.stringContaining('\n1 passed, 0 failed') });
});
