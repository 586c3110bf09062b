/**
 * A node gets the same verdict through every entry point, and every printed replay command gives it again. The
 * commands run outside the nodes' folders, so one that lost its node would test the reference node, and pass.
 */
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import {
  testEntryPoints,
  testCase,
  classFolder,
  plan,
  rubric,
  reproducer,
  nodes,
  shell,
} from '../testdata/entry-points-tests.ts';
import { LabError } from '../../support/lab-error.ts';
import * as testkit from '../../testkit/index.ts';
import { folder } from '../testdata/command-line.ts';

testEntryPoints();

test('grade gives the points to the correct node only, and keeps the output of the others', async () => {
  const cwd = await folder();
  await shell(`lab grade ${classFolder} --rubric ${rubric} --cluster process --out grades`, cwd);
  const earned = async (id: string): Promise<unknown> =>
    (
      JSON.parse(await readFile(join(cwd, 'grades/submissions', id, 'results.json'), 'utf8')) as {
        score: unknown;
      }
    ).score;
  expect(await Promise.all(nodes.map(({ id }) => earned(id)))).toEqual([1, 0, 0]);
  const feedback = await readFile(join(cwd, 'grades/submissions/faulty/autolab.txt'), 'utf8');
  expect(await shell(/replay: (.*)/.exec(feedback)?.[1] ?? '', cwd)).toMatchObject({
    verdict: 'failed',
    output: expect.stringContaining(testCase),
  });
  expect(await readFile(join(cwd, 'grades/submissions/broken/api/nodes/n1.log'), 'utf8')).toContain(
    'NameError',
  );
  expect(await readFile(join(cwd, `grades/submissions/faulty/rules/nodes/${testCase}.log`), 'utf8')).not.toBe(
    '',
  );
});

test('a program that does not exist is a usage error, and no verdict', async () => {
  const cwd = await folder();
  for (const line of [
    'verify',
    'verify --stage api',
    `verify --only ${testCase}`,
    `test --plan ${plan}`,
    `replay ${reproducer}`,
  ])
    expect([line, (await shell(`lab ${line} --cmd ./no-such-node`, cwd)).verdict]).toEqual([
      line,
      'exit code 64',
    ]);
  const settings = { command: './no-such-node', out: join(cwd, 'store') };
  const calls = [
    () => testkit.verify(settings),
    () => testkit.runPlan(plan, settings),
    () => testkit.runScenario(testkit.scenarios.restartAll, settings),
    () => testkit.runConformanceTests({ ...settings, only: testCase }),
  ];
  for (const call of calls) await expect(call()).rejects.toThrow(LabError);
});
