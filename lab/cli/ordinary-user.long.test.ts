/**
 * Runs the lab's commands and its Jest API as a non-root user. Without root, the lab cannot simulate power
 * cuts for nodes that run as processes. So a check that needs a power cut must not pass or earn points.
 */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { parse } from 'csv-parse/sync';
import { writeClass } from '../grade/testdata/write-class.ts';
import { selectCases } from '../conformance/cases/all-cases.ts';
import { OrdinaryUser } from './testdata/ordinary-user.ts';

let user: OrdinaryUser;
beforeAll(() => {
  user = new OrdinaryUser();
});
afterAll(() => user[Symbol.dispose]());

const read = (file: string): string => readFileSync(join(user.checkout, file), 'utf8');
const diskSkip = expect.objectContaining({
  reason: expect.stringContaining('power'),
  remedy: expect.stringContaining('root'),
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
