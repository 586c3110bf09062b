/** Every entry point gives a node the same outcome and source line, and the replay of each lost point fails. */
import { expect, test } from '@jest/globals';
import { readSteps, stepsNamed } from '../../teach/tutorial/steps.ts';
import { firstUnmet } from '../../teach/tutorial/testing/first-unmet.ts';
import { buildGuest } from '../../teach/tutorial/testing/solution.ts';
import { raftLab } from '../testdata/command-line.ts';
import { LabFixture } from '../testdata/lab-fixture.ts';
import { expectSameOutcome, lineOf, rubric } from '../testdata/same-outcome-tests.ts';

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
