/** Runs one node through every entry point, and compares the outcomes. */
import { globSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from '@jest/globals';
import { runConformanceTests } from '../../testkit/index.ts';
import { raftLab } from './command-line.ts';
import { LabFixture, outcomeIn } from './lab-fixture.ts';

const twoVotes = { testCase: 'one-vote', rule: 'one-vote-a-term' };
export const rubricFor = ({ testCase }: typeof twoVotes) => {
  const items = [{ name: 'votes', points: 1, says: 'Votes correctly.', rules: [testCase] }];
  return { version: 1, title: 'Votes', parts: [{ name: 'raft', says: 'Raft.', items }] };
};
export const rubric = rubricFor(twoVotes);
export const gradedCases = 'graded/submissions/node/rules';

/** Runs a test case on a node that fails it. @param more further commands that apply to this kind of node */
export async function expectSameOutcome(
  lab: LabFixture,
  node: { folder: string } | { mutant: string },
  line: number | undefined,
  more: string[][] = [],
  { testCase, rule } = twoVotes,
): Promise<void> {
  const expected = { exitCode: 1, rule, severity: 'data', line };
  const naming = 'folder' in node ? [node.folder] : ['--mutant', node.mutant];
  const commands = [['verify', '--only', testCase], ['verify', '--rubric', 'rubric.yaml'], ...more];
  for (const command of commands)
    expect([command, await lab.run(...command, ...naming)]).toEqual([command, expected]);

  const replayed = await raftLab(['replay', 'store/last-failures/conformance.json'], lab.cwd);
  expect(replayed).toMatchObject({
    exitCode: 1,
    stdout: expect.stringContaining(line === undefined ? 'FAIL' : `:${line}`),
  });

  expect((await runConformanceTests({ ...node, only: testCase, out: join(lab.cwd, 'kit') })).outcome).toBe(
    'failed',
  );
  expect(outcomeIn(await lab.read(globSync('kit/*/rules.json', { cwd: lab.cwd }).join()))).toEqual(expected);

  const graded = await lab.grade('--rubric', 'rubric.yaml');
  expect(graded).toMatchObject({ score: 0, replays: [1] });
  expect(/shows at: \S+:(\d+)/.exec(graded.feedback)?.[1]).toBe(line?.toString());
  expect(outcomeIn(await lab.read(`${gradedCases}/rules.json`))).toEqual(expected);
}
