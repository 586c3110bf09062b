import { cp, mkdtempDisposable, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { writeSolution } from '../../../../examples/mit/write-solution.ts';
import { searchPlan } from '../../../formats/plan/generate/plan-shape.ts';
import { faultTraits, restartsNodes } from '../../../formats/plan/plan.ts';
import { plannedFaults } from '../../../formats/plan/scenario/plan-scenarios.ts';
import { readCourseFolder } from '../../raftgo/course-folder.ts';
import { combine } from '../../raftgo/go-test/skeleton.ts';
import { coursePlanLimits } from '../../sim/simulator/go-simulator.ts';
import { casesNamed } from '../../stages/selection.ts';
import { readSteps } from '../../tutorial/steps.ts';
import { listTests } from '../rubric-tests/list-tests.ts';
import { searchPlan as gradedPlan } from '../rubric-tests/search-plans.ts';
import { isAttempted, type SubmissionRecord } from '../submission/submission.ts';
import { progressWith } from '../testdata/built-in-grade.ts';
import { submission } from '../testdata/small-class.ts';
import { chosenRubric, type RubricChoice } from './chosen-rubric.ts';
import { caseNamesOf, rubricPoints, type PartSearch } from './rubric.ts';
import { stepsRubric } from './steps-rubric.ts';

async function searchOf(part: string): Promise<PartSearch> {
  const search = (await chosenRubric({ part })).rubric.parts[0]?.search;
  if (search === undefined) throw new Error(`${part} has no search`);
  return search;
}

test.each<[RubricChoice, string | undefined, string[]]>([
  [{ step: '1' }, undefined, ['starts', 'one-leader']],
  [{ part: '3A' }, '.', ['starts']],
])('%j runs nothing that needs a write', async (choice, course, checks) => {
  const { rubric } = await chosenRubric(choice);
  const [student, progress] = [submission({ course }), progressWith(rubric, {})];
  expect(listTests(rubric, { submission: student, progress })).toMatchObject([{ checks }, { kind: 'rules' }]);
  expect(casesNamed(caseNamesOf(rubric)).filter(({ withoutWrites }) => withoutWrites !== true)).toEqual([]);
});

test("a manifest's parts restrict a rubric, but not the steps of the tutorial", async () => {
  const submission = { manifest: { name: 'node', parts: ['election'] } } as SubmissionRecord;
  const attempted = async (choice: Parameters<typeof chosenRubric>[0]) =>
    (await chosenRubric(choice)).rubric.parts
      .filter((part) => isAttempted(submission, part))
      .map(({ name }) => name);
  expect(await attempted({})).toEqual(['election']);
  expect(await attempted({ step: '1' })).toEqual(['lab-1']);
});

test('an optional step counts only if it is named', async () => {
  expect(rubricPoints((await chosenRubric({ step: '6' })).rubric)).toBe(20);
  expect(rubricPoints((await chosenRubric({ step: '6,6.5' })).rubric)).toBe(25);
});

test('the last part searches with the plans of verify', async () => {
  const seed = 3;
  expect(searchPlan(coursePlanLimits, seed, await searchOf('3d'))).toEqual(
    searchPlan(coursePlanLimits, seed),
  );
});

test('the search of 3b neither restarts nor compacts', async () => {
  const search = await searchOf('3b');
  for (const plan of [gradedPlan('cluster', search, 1), searchPlan(coursePlanLimits, 1, search)]) {
    expect(plannedFaults(plan).length).toBeGreaterThan(20);
    expect(
      plannedFaults(plan).filter(
        (fault) => restartsNodes(fault) || faultTraits[fault.kind].feature === 'snapshot',
      ),
    ).toEqual([]);
    expect(plan.snapshotEntries).toBeGreaterThan(100_000);
  }
});

test('a skeleton gives the parts and the tester, and a submission only its Raft', async () => {
  await using top = await mkdtempDisposable(join(tmpdir(), 'raft-lab-skeleton-'));
  const write = async (name: string, added: Record<string, string>) => {
    const raft = await writeSolution(join(top.path, name), { year: 2018 });
    await cp(join(import.meta.dirname, '../../raftgo/go-test/testdata/one-process'), join(raft, '..'), {
      recursive: true,
    });
    for (const [path, text] of Object.entries(added))
      await writeFile(join(raft, path), `package raft\n\nvar ${text} int\n`);
    return raft;
  };
  const { rubric, skeleton } = await chosenRubric({
    skeleton: await write('skeleton', { 'solution.go': 'secret' }),
  });
  expect(rubric.parts.map(({ courseTests }) => courseTests)).toEqual([
    ['TestClockSeeds3A'],
    ['TestAgreement3B'],
    ['TestUnlucky3C'],
  ]);
  if (skeleton === undefined) throw new Error('no skeleton');
  const forged = [
    'tester_test.go',
    'main_test.go',
    'persister.go',
    '../labrpc/labrpc.go',
    '../labrpc/more.go',
  ];
  const student = await write('ada', {
    ...Object.fromEntries(forged.map((path) => [path, 'forged'])),
    'own.go': 'own',
  });
  const { files, changedSupport } = await combine(skeleton, await readCourseFolder(student));
  expect(JSON.stringify(files)).not.toMatch(/forged|secret/);
  expect(Object.keys(files)).toEqual(
    expect.arrayContaining(['raft/own.go', 'raft/tester_test.go', 'labrpc/labrpc.go']),
  );
  expect(Object.keys(changedSupport)).toEqual(['raft/persister.go']);
  await expect(chosenRubric({ skeleton: join(top.path, 'skeleton'), part: '3d' })).rejects.toThrow(
    '3a, 3b, 3c.',
  );
  await expect(chosenRubric({ skeleton: join(top.path, 'none') })).rejects.toThrow(
    /no folder .* --skeleton takes/,
  );
});

test('the search of course code has only clusters of odd size', () => {
  const sizes = Array.from({ length: 20 }, (_, seed) => searchPlan(coursePlanLimits, seed).voters.length);
  expect(new Set(sizes)).toEqual(new Set([3, 5]));
});

test.each(['1.15', '1.23'])(
  "a student's Go 1.22 raises the skeleton's %s, but does not lower it",
  async (version) => {
    await using top = await mkdtempDisposable(join(tmpdir(), 'raft-lab-skeleton-'));
    const skeleton = {
      digest: '',
      tests: [],
      raft: 'raft',
      packages: '',
      prefix: 'mit',
      files: { 'go.mod': `go ${version}\n` },
    };
    const { files } = await combine(skeleton, await readCourseFolder(await writeSolution(top.path)));
    expect(files['go.mod']).toBe(`go ${version === '1.15' ? '1.22' : version}\n`);
    expect(files['raft/raft.go']).toContain('"mit/labrpc"');
  },
);

test('each whole lab has the search of verify', async () => {
  const rubric = await stepsRubric('1,2.1,3');
  const searches = (await readSteps())
    .filter(({ lab }) => lab === 1 || lab === 3)
    .flatMap(({ search }) => search ?? []);
  expect(rubric.parts.flatMap(({ search }) => search ?? [])).toEqual(
    searches.map(({ seeds, shape }) => ({ seeds, clusterRuns: 0, ...shape })),
  );
});
