/** An undecided, doubted or unfinished result is a number in no output. */
import { describe, expect, test } from '@jest/globals';
import { parse } from 'csv-parse/sync';
import { reviewedGrade, type ReviewedGrade } from '../review/reviewed-grade.ts';
import { defaultRubric, readRubric } from '../rubric/read-rubric.ts';
import { passed, progressWith } from '../testdata/built-in-grade.ts';
import { courseGrade, readable, student, unreadable } from '../testdata/course-class.ts';
import { fail, skipped, undecided } from '../testdata/small-class.ts';
import { failedOutcome } from '../work/job-outcome.ts';
import { renderAll } from './outputs.ts';
import { summaryLines } from './summary.ts';

function outputsOf(grade: ReviewedGrade): Record<string, string> {
  const files = [...renderAll([grade], { title: 'Raft', cluster: 'process', workers: [] })];
  return {
    ...Object.fromEntries(
      files.map(([path, text]) => [
        path.replace(`submissions/${student.id}/`, 'own '),
        text.replaceAll(/<(script|style)\b.*?<\/\1>/gs, ''),
      ]),
    ),
    terminal: summaryLines([grade]).join('\n'),
  };
}

const outputsWith = (pattern: RegExp, grade: ReviewedGrade): string[] =>
  Object.entries(outputsOf(grade)).flatMap(([name, text]) => (pattern.test(text) ? name : []));

/** Gives the total and the part 3d points that appear nowhere by chance. */
function marked(grade: ReviewedGrade): ReviewedGrade {
  const parts = grade.parts.map((part) =>
    part.name === '3d'
      ? { ...part, earned: 1.234, items: part.items.map((item) => ({ ...item, earned: 1.234 })) }
      : part,
  );
  return { ...grade, parts, earned: 5.234 };
}
const markedPoints = /[15]\.234|0\.5234/;

const { '3a/elects/1': _, ...interrupted } = readable;
const thrice = Array.from({ length: 3 }, () => undecided('lab'));

test('a final grade is a number in every output that has scores', () => {
  expect(outputsWith(markedPoints, marked(courseGrade(readable)))).toEqual([
    'own results.json',
    'own prairielearn.json',
    'own autolab.txt',
    'own index.html',
    'grades.csv',
    'index.html',
    'terminal',
  ]);
});

describe.each<[string, ReviewedGrade, number | null]>([
  ['has not begun', courseGrade({}), null],
  ['was interrupted', courseGrade(interrupted), null],
  ['still needs a second opinion', courseGrade({ prepare: failedOutcome('build', 'No.') }), null],
  ['the lab could not build', courseGrade({ prepare: thrice }), null],
  ['has an inconclusive part', courseGrade({ ...readable, rules: thrice }), 4],
  ['has a skipped part', courseGrade({ ...unreadable, '3d/installs/1': skipped }), 4],
  ['awaits a review', courseGrade(unreadable), 4],
])('a grade that %s', (_, grade, otherPart) => {
  test('shows its points so far in no output', () => {
    expect(outputsWith(markedPoints, marked(grade))).toEqual([]);
  });

  test('has no score that a platform or a gradebook would import', () => {
    const outputs = outputsOf(grade);
    expect(parse(outputs['grades.csv'] ?? '', { columns: true })).toMatchObject([
      { score: '', maximum: '10', '3a': String(otherPart ?? ''), '3d': '' },
    ]);
    expect(outputs['own results.json']).not.toMatch(/"\w*score":/);
    expect(outputs['own prairielearn.json']).toContain('"gradable": false');
    expect(outputs['own prairielearn.json']?.match(/"(score|points)":/g) ?? []).toHaveLength(
      otherPart === null ? 0 : 1,
    );
    expect(outputs['own autolab.txt']).toContain(JSON.stringify({ scores: { '3a': otherPart, '3d': null } }));
    expect(outputs['own junit.xml']).toMatch(/<(error|skipped)/);
  });
});

test('only the reviewer learns what a doubted failure would cost, and never as a score', async () => {
  const rubric = await readRubric(defaultRubric);
  const diagnosis = { rule: 'one-vote-a-term', severity: 'data' } as const;
  const progress = progressWith(rubric, { cases: [{ ...passed('one-vote'), outcome: 'fail', diagnosis }] });
  const gradeWith = (doubt?: string): ReviewedGrade =>
    reviewedGrade(
      { rubric, cluster: 'process' },
      { ...student, manifest: { name: 'Ada', command: './node' }, ...(doubt && { doubt }) },
      progress,
    );
  const score = /= 12\b|\b97\b|3 points lost/;
  expect(outputsWith(score, gradeWith())).toContain('own index.html');
  expect(outputsWith(score, gradeWith('Two versions.'))).toEqual([]);
  expect(outputsWith(/deducts 3 in election/, gradeWith('Two versions.'))).toEqual([
    'grades.csv',
    'index.html',
    'terminal',
  ]);
  expect(outputsWith(/one-vote/, gradeWith('Two versions.'))).toContain('own results.json');
});

test("an override does not reveal the lab's doubted or missing result", () => {
  const items = { '3d/installs': { points: 2.5, comment: 'Read it.' } };
  const labScoreAfter = (outcomes: Parameters<typeof courseGrade>[0]): unknown =>
    parse<Record<string, string>>(outputsOf(courseGrade(outcomes, { items }))['grades.csv'] ?? '', {
      columns: true,
    })[0]?.['lab score'];
  expect([readable, unreadable, { ...readable, rules: thrice }].map(labScoreAfter)).toEqual(['10', '', '']);
  expect(outputsWith(/the lab gave/, courseGrade(unreadable, { items }))).toEqual([]);
});

test("the class's most common failures count only final results", () => {
  const pageOf = (grade: ReviewedGrade): string | undefined =>
    renderAll([grade, grade], { title: '', cluster: 'process', workers: [] }).get('index.html');
  const failed = { ...readable, '3a/elects/1': fail };
  const outdated = { digest: 'other', items: { '3a/elects': { points: 1, comment: 'Late.' } } };
  expect(pageOf(courseGrade(failed))).toContain('Most often failed');
  expect(pageOf(courseGrade(failed, outdated))).not.toContain('Most often failed');
});
