/** Another version of the lab shows the recorded grades of a class. No submission needs a node, because none builds. */
import { appendFile, chmod, cp, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect } from '@jest/globals';
import { testOnLinux } from '../../support/testing/test-with.ts';
import { gradedSoFar } from './class-rubric.ts';
import { otherVersionIn, recordedGrades, requireSameClass } from './class-version.ts';
import { showGrades } from './show-grades.ts';
import { grade } from './grade.ts';
import { merge } from './merge/merge.ts';
import { renderGradebook } from './outputs/gradebook.ts';
import { publish } from './outputs/published-grade.ts';
import { gradeFromRecord, recordOf } from './review/recorded-grade.ts';
import type { ReviewedGrade } from './review/reviewed-grade.ts';
import { readRubric } from './rubric/read-rubric.ts';
import { courseGrade, unreadable } from './testdata/course-class.ts';
import { smallClass, smallRubric as rubric, submission } from './testdata/small-class.ts';
import { failedOutcome } from './work/job-outcome.ts';
import { keyVariable } from './work/journal-key.ts';
import { ownVersion } from './work/journal-lines.ts';
import { beginGrading, journalName } from './work/journal.ts';
import { openSignedLines, readSignedLines } from './work/signed-lines.ts';

const testGrading = testOnLinux('grading');
const key = '0123456789abcdef'.repeat(2);
const digest = '0123456789abcdef';
const [ada, bob] = [
  { ...submission({}, 'ada'), digest },
  { ...submission({}, 'bob'), digest },
];
const requested = { rubric, cluster: 'process' } as const;
const logLine = (): void => undefined;

let directory: string;
const at = (...path: string[]): string => join(directory, ...path);
const read = (...path: string[]): Promise<string> => readFile(at(...path), 'utf8');
beforeEach(async () => {
  directory = await mkdtemp(join(tmpdir(), 'raft-lab-version-'));
  process.env[keyVariable] = key;
});
afterEach(async () => {
  delete process.env.RAFT_LAB_JOURNAL_KEY;
  await rm(directory, { recursive: true, force: true });
});

/** Is interrupted before any job. */
const gradeHere = (out: string, student = ada) =>
  grade({
    ...{ ...requested, submissions: [student], out: at(out), logLine },
    ...{ workers: 1, queue: undefined, signal: AbortSignal.abort() },
  });

/** The other version has a formula of its own: it gives 1 point for `contract/starts`, although the build failed. */
async function gradedBy(lab: string, out = 'out', student = ada): Promise<void> {
  {
    await using cleanup = new AsyncDisposableStack();
    const journal = await beginGrading(cleanup, at(out), { ...requested, submissions: [student] }, logLine);
    const took = { ms: 1, by: { worker: 'here', widening: 1 } };
    await journal.done(student, 'prepare', failedOutcome('build', 'It does not build.'), took);
  }
  await gradeHere(out, student);
  const path = at(out, journalName);
  const { lines } = await readSignedLines(path, Buffer.from(key));
  await rm(path);
  await using file = await openSignedLines(path, Buffer.from(key));
  for (const line of lines)
    await file.append(line.replace(ownVersion(), lab).replace('"earned":0', '"earned":1'));
}

async function shown(overrides?: string) {
  const overridesFile = overrides && at('overrides.yaml');
  if (overridesFile) await writeFile(overridesFile, overrides);
  return showGrades(await recordedGrades(at('out'), requested), { out: at('out'), logLine, overridesFile });
}

const overriding = (id: string, of: string, item: string, points: number): string =>
  JSON.stringify({
    submissions: { [id]: { digest: of, items: { [item]: { points, comment: 'Nearly.' } } } },
  });
const refusal = (pattern: RegExp) => ({ code: 'usage', message: expect.stringMatching(pattern) });

testGrading('a recorded grade gives the same gradebook', () => {
  const gradebookOf = (grades: ReviewedGrade[]): string => renderGradebook(grades.map(publish));
  for (const grades of [smallClass(), [courseGrade(unreadable)]])
    expect(gradebookOf(grades.map((each) => gradeFromRecord(recordOf(each), [])))).toBe(gradebookOf(grades));
});

testGrading('the grades of another version are shown as recorded, and no file changes', async () => {
  await gradedBy('1');
  const files = () =>
    Promise.all([journalName, 'submissions/ada/index.html'].map((name) => read('out', name)));
  const before = await files();
  expect(await otherVersionIn(at('out'))).toEqual({ lab: '1' });
  expect(await shown()).toMatchObject([{ finished: true, earned: 1 }]);
  expect(await files()).toEqual(before);
});

testGrading('they can be overridden, which keeps the feedback, and can be undone', async () => {
  await gradedBy('1');
  const page = await read('out/submissions/ada/index.html');
  await shown(overriding('ada', digest, 'reads/fresh', 2));
  expect(await read('out/grades.csv')).toContain('Co,3,12.5');
  expect(await read('out/submissions/ada/feedback.html')).toBe(page);
  expect(await shown()).toMatchObject([{ earned: 3, labEarned: 1 }]);
  expect(await shown('submissions: {}')).toMatchObject([{ earned: 1 }]);
});

testGrading('a late or changed submission is refused, and so are other parts', async () => {
  await gradedBy('1');
  const recorded = await recordedGrades(at('out'));
  const check = (changes: object) => () =>
    requireSameClass(recorded, { ...requested, submissions: [ada], ...changes }, 'out');
  expect(check({})).not.toThrow();
  expect(check({ submissions: [ada, bob] })).toThrow(/bob.*--regrade/);
  expect(check({ submissions: [{ ...ada, digest: 'new' }] })).toThrow(/ada.*--regrade/);
  expect(check({ rubric: { ...rubric, parts: rubric.parts.slice(0, 1) } })).toThrow(/other parts/);
});

testGrading('forged grades are refused', async () => {
  await gradedBy('1');
  await writeFile(
    at('out', journalName),
    (await read('out', journalName)).replace('"earned":1', '"earned":0.5'),
  );
  await expect(shown()).rejects.toMatchObject(refusal(/damaged/));
});

testGrading('grading with this version keeps the decisions, but no result of the other', async () => {
  await gradedBy('1');
  await shown(overriding('ada', digest, 'reads/fresh', 2));
  expect(await gradeHere('out')).toMatchObject([{ finished: false }]);
  expect(await otherVersionIn(at('out'))).toBeUndefined();
  expect((await gradedSoFar(at('out'))).gradedClass?.decisions).toHaveLength(1);
});

testGrading('shares are merged only if one version has graded them', async () => {
  await Promise.all([gradedBy('1', 'a'), gradedBy('1', 'b', bob), gradedBy('2', 'c'), gradeHere('empty')]);
  await expect(merge([at('a'), at('c')], at('out'), logLine)).rejects.toMatchObject({ code: 'usage' });
  await merge([at('empty'), at('b')], at('out'), logLine);
  expect(await merge([at('a')], at('out'), logLine)).toMatchObject([{ earned: 1 }, { id: 'bob', earned: 1 }]);
  expect(await read('out/submissions/bob/index.html')).toBe(await read('b/submissions/bob/index.html'));
  await expect(merge([at('c')], at('out'), logLine)).rejects.toMatchObject({ code: 'usage' });
});

describe('a class of a release that recorded no grades', () => {
  const stored = join(import.meta.dirname, '../../formats/migrate/testdata');
  const copy = (release: string) => cp(join(stored, release, 'grades'), at('out'), { recursive: true });
  const edit = async (name: string, from: string, to: string) =>
    writeFile(at('out', name), (await read('out', name)).replace(from, to));

  testGrading.each(['7d7b012', 'd14cd4e', '6d462f2c', '7a3bd828', '77fd8581', '4b30e0a2'])(
    'has the gradebook that %s wrote',
    async (release) => {
      await copy(release);
      const asked = { ...requested, rubric: await readRubric(join(stored, 'class-rubric.yaml')) };
      await showGrades(await recordedGrades(at('out'), asked), { out: at('out'), logLine });
      expect(await read('out/index.html')).toContain('all graded');
      expect(await read('out/grades.csv')).toBe(
        await readFile(join(stored, release, 'grades/grades.csv'), 'utf8'),
      );
    },
  );

  testGrading('keeps the overrides of its items, which can be changed and withdrawn', async () => {
    await copy('6ee7f8c3');
    const scores = async (overrides?: string) => (await shown(overrides)).map((each) => publish(each).score);
    expect(await scores()).toEqual([10, 8.5, 'provisional']);
    expect(await scores(overriding('bob', '7f162c9f9e567b71', 'replication/majority', 1))).toEqual([
      10, 5, 6,
    ]);
    expect(await scores('submissions: {}')).toEqual([10, 4, 6]);
  });

  testGrading('has one score for the items of a part whose sum does not show their points', async () => {
    await copy('d14cd4e');
    await edit('grades.csv', '10,10,0,yes,10', '5,10,0,yes,5');
    await expect(shown(overriding('ada', '10aff3fce1db0dc0', 'contract/registers', 5))).rejects.toThrow(
      'contract/score',
    );
    expect(await shown(overriding('ada', '10aff3fce1db0dc0', 'contract/score', 7))).toMatchObject([
      { earned: 7, labEarned: 5 },
    ]);
  });

  testGrading.each<[string, () => Promise<void>, RegExp]>([
    ['a changed result', () => edit(journalName, '"outcome":"fail"', '"outcome":"pass"'), /signature/],
    ['a gradebook for other code', () => edit('grades.csv', 'bbd6', 'aaaa'), /no row for ada/],
    ['more than all points', () => edit('grades.csv', 'yes,10,8', 'yes,11,8'), /11 of 10/],
    ['a gradebook that anyone can write', () => chmod(at('out/grades.csv'), 0o666), /forged/],
    ['half a line', () => appendFile(at('out', journalName), '{"submission":"a'), /signature/],
    ['no gradebook', () => rm(at('out/grades.csv')), /ENOENT/],
  ])('is refused with %s', async (_, damage, why) => {
    await copy('7a3bd828');
    await damage();
    await expect(shown()).rejects.toMatchObject(refusal(why));
  });
});
