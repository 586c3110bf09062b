/**
 * Runs the lab's commands and its Jest API as a non-root user. Without root, the lab cannot simulate power
 * cuts for nodes that run as processes. So a check that needs a power cut must not pass or earn points.
 */
import { existsSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { parse } from 'csv-parse/sync';
import { describeWithEngine } from '../cluster/docker/testing/test-engine.ts';
import { writeClass } from '../grade/testdata/write-class.ts';
import type { Results } from '../results/report/results.ts';
import { selectCases } from '../conformance/cases/all-cases.ts';
import { retryTest } from '../support/testing/retry-test.ts';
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
  reason: expect.stringContaining('power'),
  remedy: expect.stringContaining('root'),
});

const attemptsMax = 3;

/** Runs `make jepsen`. If an overloaded machine makes the run inconclusive, it is retried with the next seed. */
async function makeJepsen(variables: string, gid?: number): Promise<Results> {
  let seed = 0;
  const { exitCode, stdout, stderr } = await retryTest(attemptsMax, async () => {
    seed += 1;
    const output = await user.run(`make jepsen NODES=3 SEED=${seed} ${variables}`, gid);
    if (/^UNDECIDED/m.test(output.stdout)) throw new Error(`seed ${seed} was inconclusive\n${output.stdout}`);
    return output;
  });
  if (exitCode !== 0) throw new Error(`${stdout}${stderr}`);
  return latestResults();
}

test('make jepsen passes with processes, and reports the disk faults as skipped', async () => {
  expect(await makeJepsen('CLUSTER=process TIME=40')).toMatchObject({
    verdict: 'pass',
    proxy: { name: 'built-in' },
    skipped: expect.arrayContaining([diskSkip]),
  });
  expect(read('store/latest/junit.xml')).toMatch(/<skipped [^>]*power/);
});

describeContainers('as a member of the container engine’s group', () => {
  test('make jepsen passes in containers through Toxiproxy, with power cuts', async () => {
    const socket = '/var/run/docker.sock';
    const gid = existsSync(socket) ? statSync(socket).gid : undefined;
    const faults = existsSync('/dev/loop-control') ? 'partition,power-cut' : 'partition';
    const results = await makeJepsen(`CLUSTER=docker TIME=20 NEMESIS=${faults}`, gid);
    expect(results).toMatchObject({ verdict: 'pass', cluster: 'docker', proxy: { name: 'toxiproxy' } });
    expect(results.skipped).not.toContainEqual(diskSkip);
  });
});

test('rules skips the test cases that need a power cut, and passes others', async () => {
  const rules = async (only: string) => {
    const { exitCode, stdout } = await user.run(
      `./raft-lab rules --mutant never-flushes --only ${only} --json`,
    );
    return { exitCode, answers: (JSON.parse(stdout) as { answers: unknown[] }).answers };
  };
  const skipped = { outcome: 'not-asked', skipped: diskSkip };
  expect(await rules('votes-remembered')).toMatchObject({
    exitCode: 3,
    answers: selectCases('votes-remembered').map(() => skipped),
  });
  expect(await rules('one-vote')).toMatchObject({ exitCode: 0, answers: [{ outcome: 'kept' }] });
});

test('grade leaves items that need a power cut ungraded', async () => {
  const rubric = `version: 1
title: Disks
parts:
  - name: persistence
    says: Flushes.
    judgedBy: [alive, linearizable]
    items:
      - { name: vote, points: 2, says: Persists its vote., rules: [vote-survives-restart] }
      - { name: log, points: 3, says: Persists its log., plan: lab/grade/rubric/default/power-cut.yaml, seeds: [1] }
  - name: elections
    says: Votes.
    items:
      - { name: once, points: 1, says: Votes once., rules: [one-vote] }
`;
  await writeClass(user.checkout, { a: { name: 'A', mutant: 'never-flushes' } }, rubric);
  const { exitCode } = await user.run(
    './raft-lab grade class --rubric rubric.yaml --cluster process --out grades -j 1',
  );
  expect(parse(read('grades/grades.csv'), { columns: true })).toMatchObject([
    { score: '1', maximum: '1', persistence: '', elections: '1' },
  ]);
  expect(exitCode).toBe(3);
});

test('a Jest test can partition a cluster, but cutPower rejects', async () => {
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
