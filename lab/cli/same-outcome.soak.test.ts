/** Every entry point with the other kinds of node. */
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from '@jest/globals';
import { writeSolution } from '../../examples/mit/write-solution.ts';
import { programOnPath } from '../grade/submission/work-folder.ts';
import { LabFixture } from './testdata/lab-fixture.ts';
import { expectSameOutcome, lineOf, rubric, rubricFor } from './testdata/same-outcome-tests.ts';

const hasGo = programOnPath('go') !== undefined;
if (!hasGo) process.stderr.write('SKIPPED: the entry points on course code need Go.\n');

(hasGo ? test : test.skip)('course code', async () => {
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
