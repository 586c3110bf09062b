import { expect, test } from '@jest/globals';
import { pass, prepared, progress, smallRubric, submission } from '../testdata/small-class.ts';
import { gradeOf } from '../score/grade.ts';
import { formatEstimate, remainingMs } from './progress.ts';
import { publish, type PublishedGrade } from './published-grade.ts';

const fresh = { 'reads/deposed/1': pass, 'reads/deposed/2': pass, 'reads/fresh/1': pass };

const grade = (
  outcomes: Parameters<typeof progress>[0],
  ms: number,
  student = submission(),
): PublishedGrade => ({
  ...publish(gradeOf(smallRubric, student, progress(outcomes))),
  ms,
});
const whole = grade({ ...prepared, ...fresh, 'once/retries/1': pass }, 12_500);
const nearlyWhole = grade({ ...prepared, ...fresh }, 9_500);
const examined = grade(prepared, 3_000);
const waiting = grade({}, 0);
const broken = grade({}, 0, submission({ problem: 'It has no raft-lab.json.' }));

test('an unfinished submission is expected to take as long as the finished ones', () => {
  expect(remainingMs([whole, nearlyWhole, examined, waiting], 1)).toBeCloseTo(3_000 + 9_500 + 12_500);
  expect(remainingMs([whole, whole], 1)).toBe(0);
});

test('the work is divided among processes, but one submission is graded sequentially', () => {
  expect(remainingMs([whole, waiting, waiting, waiting, waiting], 2)).toBeCloseTo(25_000);
  expect(remainingMs([whole, waiting, waiting], 8)).toBeCloseTo(12_500);
});

test('nothing is estimated before a submission is finished, or without workers', () => {
  expect(remainingMs([waiting, waiting], 2)).toBeUndefined();
  expect(remainingMs([examined, examined, examined], 2)).toBeUndefined();
  expect(remainingMs([whole, waiting], 0)).toBeUndefined();
});

test('submissions that could not be run do not lower the estimate', () => {
  expect(remainingMs([broken, broken, waiting], 1)).toBeUndefined();
  expect(remainingMs([broken, broken, whole, waiting], 1)).toBeCloseTo(12_500);
});

test.each([
  [20_000, 'less than a minute'],
  [80_000, 'about a minute'],
  [7.4 * 60_000, 'about 7 minutes'],
  [41 * 60_000, 'about 40 minutes'],
  [100 * 60_000, 'about 1.5 hours'],
  [12.1 * 3_600_000, 'about 12 hours'],
])('formats %d ms as "%s"', (ms, label) => {
  expect(formatEstimate(ms)).toBe(label);
});
