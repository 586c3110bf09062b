/** Every test case in real time, grading and the Jest API, as a non-root user. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { parse } from 'csv-parse/sync';
import { allCases } from '../../conformance/cases/all-cases.ts';
import { writeClass } from '../../teach/grade/testdata/write-class.ts';
import { retryIf, retryTest } from '../../support/testing/retry-test.ts';
import { runCases, user } from '../testdata/ordinary-user-tests.ts';

test('verify skips no test case of the reference node', async () => {
  // On an overloaded machine, a test case can be skipped because its situation never arose.
  await retryTest(2, async () => {
    const { answers } = await runCases(['--reference']);
    expect(answers).toHaveLength(allCases.length);
    expect(answers.filter(({ outcome }) => outcome === 'broken')).toEqual([]);
    const skipped = answers.filter(({ outcome }) => outcome === 'not-asked');
    retryIf(skipped.length > 0, `skipped: ${JSON.stringify(skipped)}`);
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

test('a Jest test can cut the power, and sees that a node which never flushes loses writes', async () => {
  writeFileSync(
    join(user.checkout, 'lab/mine.test.ts'),
    `import { expect, test } from '@jest/globals';
import { runWorkload, startCluster } from 'raft-lab/jest';

test('power cut', async () => {
  await using cluster = await startCluster({ cluster: 'process', nodes: 3, mutant: 'never-flushes' });
  const history = await runWorkload(cluster, {
    async during() {
      await cluster.leader();
      await cluster.sleep(2000);
      await cluster.cutPower('all');
      await cluster.restart();
      await cluster.leader();
      await cluster.sleep(2000);
    },
  });
  expect(history).not.toBeLinearizable();
});
`,
  );
  const { stdout, stderr } = await user.run('make test TESTS=lab/mine.test.ts');
  expect({ stdout, stderr }).toMatchObject({ stdout: expect.stringContaining('\n1 passed, 0 failed') });
});
