import { expect, test } from '@jest/globals';
import { smallClass } from '../testdata/small-class.ts';
import { scoreClass, formatEarned } from './points.ts';

const shown = (id: string): (readonly [points: string, colour: string])[] => {
  const grade = smallClass().find((graded) => graded.id === id);
  if (grade === undefined) throw new Error(`there is no submission ${id}`);
  return [grade, ...grade.parts].map((graded) => [formatEarned(graded), scoreClass(graded)]);
};

test('final scores are coloured by the fraction earned', () => {
  expect(shown('ada')).toEqual([
    ['8.5', 'some'],
    ['3', 'all'],
    ['2.5', 'some'],
    ['3', 'all'],
  ]);
  expect(shown('broken').map(([, colour]) => colour)).toEqual(['none', 'none', 'none', 'none']);
});

test('a total or a part has a neutral colour while any of its items is pending', () => {
  expect(shown('waiting')).toEqual(Array(4).fill(['…', 'open']));
  expect(shown('begun')).toEqual([
    ['3…', 'open'],
    ['3', 'all'],
    ['…', 'open'],
    ['…', 'open'],
  ]);
});
