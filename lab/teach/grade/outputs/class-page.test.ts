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

const grade = (outcomes: Parameters<typeof progress>[0], id = 'ada'): Grade =>
  gradeOf(smallRubric, submission({}, id), progress(outcomes));
const losses = (...grades: Grade[]) =>
  mostLost(grades).map(({ part, item, lostBy, graded }) => `${part}.${item.name} ${lostBy.length}/${graded}`);

const deposed = { ...prepared, 'reads/deposed/1': fail };
const both = { ...deposed, 'reads/fresh/1': fail };
const whole = { ...prepared, 'reads/deposed/1': pass, 'reads/deposed/2': pass, 'reads/fresh/1': pass };

test('the item that most submissions lost comes first, counted among those with a result for it', () => {
  expect(losses(grade(both), grade(both), grade(deposed), grade(whole), grade(prepared))).toEqual([
    'reads.deposed 3/4',
    'reads.fresh 2/3',
  ]);
});

test('an item that only one submission lost is not listed', () => {
  expect(losses(grade(deposed), grade(whole))).toEqual([]);
});

test('submissions that never reached an item are not counted as losing it', () => {
  const leaderless = { prepare: pass, contract: examined({ 'one-leader': 'fail' }) };
  expect(losses(grade(leaderless), grade(leaderless), grade(both))).toEqual(['contract.starts 2/3']);
});
