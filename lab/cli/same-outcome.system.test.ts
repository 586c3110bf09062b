/** Every entry point gives a node the same outcome and source line, and the replay of each lost point fails. */
import { expect, test } from '@jest/globals';
import { readSteps, stepsNamed } from '../tutorial/steps.ts';
import { firstUnmet } from '../tutorial/testing/first-unmet.ts';
import { buildGuest } from '../tutorial/testing/solution.ts';
import { raftLab } from './testdata/command-line.ts';
import { LabFixture, outcomeIn } from './testdata/lab-fixture.ts';
import { expectSameOutcome, gradedCases, lineOf, rubric } from './testdata/same-outcome-tests.ts';

test('a starter', async () => {
  const lab = await LabFixture.create({ 'rubric.yaml': rubric });
  await lab.writeStarter('1.4', 'self.voted_for not in (None, request["from"])', 'False');
  const line = lineOf(await lab.read('node/raft.py'), 'self.voted_for = request["from"]');
  await expectSameOutcome(lab, { folder: lab.node }, line, [
    ['verify', '--step', '1.2'],
    ['sim', '--rules', '--only', 'one-vote'],
    ['drill', '--rubric', 'rubric.yaml', '--from-start'],
  ]);
  // The tutorial's page has the same testbed as this.
  const onPage = await firstUnmet(
    (await buildGuest(lab.node)).program,
    stepsNamed('1.2', await readSteps()),
    undefined,
    { findsLines: true },
  );
  expect(onPage).toMatchObject({ rule: 'one-vote-a-term', line });
});

test('the reference node runs in real time only if a cluster is named', async () => {
  const lab = await LabFixture.create({ 'node/raft-lab.json': { name: 'Reference', reference: true } });
  const printed = async (...flags: string[]) =>
    (await raftLab(['verify', 'node', '--only', 'own-vote-elects-nobody', ...flags], lab.cwd)).stdout;
  expect(await printed()).toContain('virtual time');
  expect(await printed('--cluster', 'process')).toMatch(/1 test case passed$/m);
});

test('an advisory test case does not excuse a leader without a majority', async () => {
  const lab = await LabFixture.create();
  await lab.writeStarter(
    '1.4',
    'self.voted_for = None\n            self.become_follower()',
    'self.voted_for = None',
  );
  const outcome = await lab.run('verify', 'node', '--only', 'deposed-leader-waits');
  expect(outcome).toMatchObject({ exitCode: 1, rule: 'elected-by-quorum', severity: 'data' });
  expect(await lab.grade('--step', '1.3')).toMatchObject({
    score: 0,
    replays: [1],
    feedback: expect.not.stringContaining('cap: no failure'),
  });
  expect(outcomeIn(await lab.read(`${gradedCases}/rules.json`))).toEqual(outcome);
});

test('grading a lab runs its search', async () => {
  const lab = await LabFixture.create();
  // Only the search runs n2 for several terms.
  await lab.writeStarter('1.4', '"""Called every 10 ms."""', 'assert ME != "n2" or self.current_term < 5');
  const line = lineOf(await lab.read('node/raft.py'), 'assert ME');
  const { score, feedback, replays } = await lab.grade('--step', '1.4');
  expect(score).toBeLessThan(5);
  expect(feedback).toContain(`raft.py:${line}`);
  expect(replays).toEqual([1]);
  expect((await raftLab(['sim', 'node', '--seeds', '1', '--no-shrink'], lab.cwd)).stdout).toContain(
    `raft.py:${line}`,
  );
});
