/** Grades real results of starters, with and without the instructor's waivers. */
import { mkdtempDisposable, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { findNode } from '../../../prepare/find-node.ts';
import { buildVirtualTestbed } from '../../../prepare/build-testbed.ts';
import { edited, writeSolution } from '../../tutorial/testing/solution.ts';
import { classWaivers } from '../class-rubric.ts';
import { chosenRubric } from '../rubric/chosen-rubric.ts';
import { stepsRubric } from '../rubric/steps-rubric.ts';
import { beginGrading } from '../work/journal.ts';
import { gradedCases } from '../testdata/graded-cases.ts';
import { gradeWith } from './testdata/part-scores-tests.ts';

const advice = 'writes-need-no-heartbeat';
const temporary = () => mkdtempDisposable(join(tmpdir(), 'raft-lab-waivers-'));

async function resultsOf(solved: string, name: string, from = '', to = '') {
  await using folder = await temporary();
  const { file, source } = await writeSolution('typescript', folder.path, solved);
  await writeFile(file, edited(source, from, to));
  const context = { out: join(folder.path, 'store'), signal: new AbortController().signal };
  const testbed = await buildVirtualTestbed(await findNode({ folder: folder.path }), context);
  const cases = await gradedCases(testbed, context, {
    cases: [name],
    steps: {},
    features: ['rpc'],
  });
  return { cases };
}

test('a recommendation costs its step unless the instructor waives it, which the grade then says', async () => {
  const results = await resultsOf('2.1', advice, 'this.nextIndex.get(peer) === this.lastIndex()', 'false');
  for (const waive of ['none', 'leads-and-commits'])
    expect(gradeWith(await stepsRubric('2.1', waive), results)).toMatchObject({ earned: 0, selection: [] });
  expect(gradeWith(await stepsRubric('2.1', advice), results)).toMatchObject({
    earned: 5,
    selection: [expect.stringContaining(advice)],
  });
});

test.each([
  ['a violation', '1.1', '1.2', 'one-vote'],
  ['a lack of progress', '2.2', '2.3', 'follower-led-back'],
])('%s costs its step despite a waiver', async (_, solved, step, name) => {
  const grade = gradeWith(await stepsRubric(step, name), await resultsOf(solved, name));
  expect(grade).toMatchObject({ earned: 0, maximum: 5, selection: [] });
});

test('a class keeps its waivers until the flag changes them', async () => {
  await using out = await temporary();
  await using cleanup = new AsyncDisposableStack();
  expect(await classWaivers({ step: '2' }, out.path)).toBe('none');
  const rubric = await stepsRubric('2', advice);
  await beginGrading(cleanup, out.path, { rubric, cluster: 'process', submissions: [] }, () => undefined);
  expect(await classWaivers({ step: '2' }, out.path)).toBe(advice);
  expect(await classWaivers({ step: '2', waive: 'none' }, out.path)).toBe('none');
});

test.each([{ waive: advice }, { step: '2', waive: 'other' }])('%j is refused', async (choice) => {
  await expect(chosenRubric(choice)).rejects.toMatchObject({ code: 'usage' });
});
