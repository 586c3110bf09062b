import { expect, test } from '@jest/globals';
import {
  examined,
  fail,
  pass,
  prepared,
  progress,
  smallRubric,
  submission,
} from '../testdata/small-class.ts';
import { gradeOf, type Grade } from '../score/grade.ts';
import { mostLost } from './class-page.ts';
import { publish } from './published-grade.ts';

const grade = (outcomes: Parameters<typeof progress>[0], id = 'ada'): Grade =>
  gradeOf(smallRubric, submission({}, id), progress(outcomes));
const losses = (...grades: Grade[]) =>
  mostLost(grades.map(publish)).map(
    ({ part, item, lostBy, graded }) => `${part}.${item.name} ${lostBy.length}/${graded}`,
  );

const runs = ['reads/deposed/1', 'reads/deposed/2', 'reads/fresh/1', 'once/retries/1'];
const whole = { ...prepared, ...Object.fromEntries(runs.map((job) => [job, pass])) };
const deposed = { ...whole, 'reads/deposed/1': fail };
const both = { ...deposed, 'reads/fresh/1': fail };

test('the item that most submissions lost comes first, counted among those with a result for it', () => {
  expect(losses(grade(both), grade(both), grade(deposed), grade(whole), grade(prepared))).toEqual([
    'reads.deposed 3/4',
    'reads.fresh 2/4',
  ]);
});

test('an item that only one submission lost is not listed', () => {
  expect(losses(grade(deposed), grade(whole))).toEqual([]);
});

test('submissions that never reached an item are not counted as losing it', () => {
  const leaderless = { prepare: pass, contract: examined({ 'one-leader': 'fail' }) };
  expect(losses(grade(leaderless), grade(leaderless), grade(deposed), grade(both))).toEqual([
    'reads.deposed 2/2',
  ]);
});
