/** In every output file, the points of a skipped rubric item count as neither earned nor lost. */
import { expect, test } from '@jest/globals';
import { parse } from 'csv-parse/sync';
import { parse as parseJunit } from 'junit2json';
import { gradeOf } from '../score/grade.ts';
import {
  noDisks,
  pass,
  prepared,
  progress,
  skipped,
  smallRubric,
  submission,
  undecided,
} from '../testdata/small-class.ts';
import { renderAll } from './outputs.ts';
import { summaryLines } from './summary.ts';

const info = { title: 'Raft', cluster: 'process', workers: [] } as const;
const withGap = { ...pass, unchecked: ['The capture has a gap.'] };
const runs = { 'reads/deposed/1': withGap, 'reads/deposed/2': withGap };
const outcomes = { ...prepared, ...runs, 'reads/fresh/1': skipped, 'once/retries/1': skipped };
const grade = gradeOf(smallRubric, submission(), progress(outcomes));
const files = renderAll([grade], info);
const own = (name: string): string => files.get(`submissions/ada/${name}`) ?? '';
const json = (text: string): unknown => JSON.parse(text);

test('every output gives the reason and the remedy', () => {
  for (const [name, text] of [...files, ['terminal', summaryLines([grade]).join('\n')] as const])
    expect([name, text.includes(noDisks.reason), text.includes(noDisks.remedy)]).toEqual([name, true, true]);
});

test('the terminal offers a retry only for points that were not skipped', () => {
  const unlucky = gradeOf(smallRubric, submission(), progress({ ...prepared, 'reads/fresh/1': skipped }));
  expect([grade, unlucky].map((each) => summaryLines([each]).join().includes('retry'))).toEqual([
    false,
    true,
  ]);
});

test('the grading is incomplete', () => {
  expect(files.get('index.html')).not.toContain('all graded');
});

test('grades.csv leaves the score and each part with a skipped item empty', () => {
  expect(parse(files.get('grades.csv') ?? '', { columns: true })).toMatchObject([
    { score: '', maximum: '12.5', 'not graded': '5.5', contract: '3', reads: '', once: '' },
  ]);
});

test('autograder outputs do not scale up other items to replace a skipped one', () => {
  for (const field of ['score', 'tests']) expect(json(own('results.json'))).not.toHaveProperty(field);
  expect(json(own('prairielearn.json'))).toMatchObject({ gradable: false });
  expect(json(own('prairielearn.json'))).not.toHaveProperty('score');
  expect(json(own('autolab.txt').trim().split('\n').at(-1) ?? '')).toEqual({
    scores: { contract: 3, reads: null, once: null },
  });
});

test('JUnit output marks a skipped item as skipped', async () => {
  expect(await parseJunit(own('junit.xml'))).toMatchObject({ tests: 5, skipped: 2, failures: 0, errors: 0 });
});

test('earned points show what was not checked, once, and no counters', () => {
  for (const name of ['index.html', 'results.json']) {
    expect(own(name).match(/The capture has a gap/g)).toHaveLength(1);
    expect(own(name)).not.toMatch(/examined/i);
  }
});

test('there is no score if the lab failed on most items', () => {
  const alwaysInconclusive = [undecided('lab'), undecided('lab'), undecided('lab')];
  const jobs = ['reads/deposed/1', 'reads/deposed/2', 'reads/fresh/1', 'once/retries/1'];
  const all = { ...prepared, ...Object.fromEntries(jobs.map((job) => [job, alwaysInconclusive])) };
  const results = renderAll([gradeOf(smallRubric, submission(), progress(all))], info);
  expect(json(results.get('submissions/ada/results.json') ?? '')).not.toHaveProperty('score');
});
