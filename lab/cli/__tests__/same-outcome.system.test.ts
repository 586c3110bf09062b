/** Every entry point gives a node the same outcome and source line, and the replay of each lost point fails. */
import { globSync, realpathSync } from 'node:fs';
import { join, dirname } from 'node:path';
import { readFile, appendFile } from 'node:fs/promises';
import { execFileSync } from 'node:child_process';
import { expect, test } from '@jest/globals';
import { runConformanceTests } from '../../testkit/index.ts';
import { raftLab } from '../testdata/command-line.ts';
import { LabFixture, outcomeIn } from '../testdata/lab-fixture.ts';
import { writeSolution } from '../../../examples/mit/write-solution.ts';
import { testWith } from '../../support/testing/test-with.ts';
import { readSteps, stepsNamed } from '../../teach/tutorial/steps.ts';
import { firstUnmet } from '../../teach/tutorial/testing/first-unmet.ts';
import { buildGuest, lineOf } from '../../teach/tutorial/testing/solution.ts';
import { withVariables } from '../../support/testing/with-variables.ts';

const twoVotes = { testCase: 'one-vote', rule: 'one-vote-a-term' };
const rubricFor = ({ testCase }: typeof twoVotes) => {
  const items = [{ name: 'votes', points: 1, says: 'Votes correctly.', rules: [testCase] }];
  return { version: 1, title: 'Votes', parts: [{ name: 'raft', says: 'Raft.', items }] };
};
const rubric = rubricFor(twoVotes);
const gradedCases = 'graded/submissions/node/rules';

/** Runs a test case on a node that fails it. @param more further commands that apply to this kind of node */
async function expectSameOutcome(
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

test('a starter', async () => {
  const lab = await LabFixture.create({ 'rubric.yaml': rubric });
  await lab.writeStarter('1.4', 'self.voted_for not in (None, request["from"])', 'False');
  const line = lineOf(await lab.read('node/raft.py'), 'self.voted_for = request["from"]');
  await expectSameOutcome(lab, { folder: lab.node }, line, [
    ['verify', '--step', '1.2'],
    ['verify', '--rubric', 'rubric.yaml', '--from-start'],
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

testWith('go')('course code', async () => {
  const lab = await LabFixture.create({ 'rubric.yaml': rubric });
  const changes = [[' || rf.votedFor != nobody && rf.votedFor != args.CandidateId', '']] as const;
  const folder = await writeSolution(lab.node, { patches: [{ file: 'election.go', changes }] });
  await expectSameOutcome(
    lab,
    { folder },
    lineOf(await readFile(join(folder, 'election.go'), 'utf8'), 'rf.votedFor = args.CandidateId'),
  );
});

test('the reference node', async () => {
  // Grading starts a real cluster first. There, a node that votes twice sometimes elects two leaders.
  const mutant = 'compares-logs-by-length';
  const bug = { testCase: 'newer-last-term-wins', rule: 'votes-for-newer-logs' };
  const lab = await LabFixture.create({
    'rubric.yaml': rubricFor(bug),
    'node/raft-lab.json': { name: 'Mutant', mutant },
  });
  await expectSameOutcome(lab, { mutant }, undefined, [], bug);
});

test('a step that loses points for advice, or for a missing feature, has evidence that is no pass', async () => {
  const lab = await LabFixture.create();
  await lab.writeStarter('4.1');
  expect(await lab.grade('--step', '4.2,6.1')).toMatchObject({ score: 0, replays: [3, 3] });
  expect(await lab.read(`${gradedCases}/summary.md`)).toMatch(/^## UNDECIDED/);
  expect(await lab.read(`${gradedCases}/rules.html`)).toContain('leader-without-majority-steps-down');
  expect(outcomeIn(await lab.read(`${gradedCases}/rules.json`)).exitCode).toBe(3);
});

test("a starter's plan is simulated in the lab's plumbing, and a loss after a replaced edit is marked", async () => {
  const plan = join(import.meta.dirname, '../../teach/grade/rubric/default/power-cut.yaml');
  const part = {
    name: 'raft',
    says: 'Raft.',
    items: [{ name: 'cut', points: 1, says: 'Flushes.', plan, seeds: [1] }],
  };
  const lab = await LabFixture.create({ 'rubric.yaml': { ...rubric, parts: [part] } });
  await lab.writeStarter(
    '4.4',
    'self.journal = Journal()',
    'self.journal = Journal()\n        self.journal.flush = lambda: None',
  );
  await appendFile(join(lab.node, 'simulation/node.py'), 'del SimulatedJournal.append\n');
  expect(await lab.grade('--rubric', 'rubric.yaml')).toMatchObject({ score: undefined, replays: [1] });
  expect(JSON.parse(await lab.read('graded/submissions/node/runs/raft-cut-1/node.json'))).toHaveProperty(
    'simulated',
  );
  expect(await lab.read('graded/grades.csv')).toMatch(/,needed,.*simulation\/node\.py/);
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
  // A crash counts only on the required Python, and a submission cannot use a version manager in root's home.
  const python = execFileSync('python3', ['-c', 'import sys; print(sys.executable)'], { encoding: 'utf8' });
  using _ = withVariables({ PATH: `${dirname(realpathSync(python.trim()))}:${process.env.PATH}` });
  const lab = await LabFixture.create();
  // Only the search runs n2 for several terms.
  await lab.writeStarter('1.4', '"""Called every 10 ms."""', 'assert ME != "n2" or self.current_term < 5');
  const line = lineOf(await lab.read('node/raft.py'), 'assert ME');
  const { score, feedback, replays } = await lab.grade('--step', '1.4');
  expect(score).toBeLessThan(5);
  expect(feedback).toContain(`raft.py:${line}`);
  expect(replays).toEqual([1]);
});
