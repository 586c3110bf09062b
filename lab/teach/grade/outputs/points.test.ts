import { expect, test } from '@jest/globals';
import { smallClass } from '../testdata/small-class.ts';
import { scoreClass, formatScore } from './points.ts';
import { publish } from './published-grade.ts';

const shown = (id: string): (readonly [points: string, colour: string])[] => {
  const grade = smallClass()
    .map(publish)
    .find((graded) => graded.id === id);
  if (grade === undefined) throw new Error(`there is no submission ${id}`);
  return [grade, ...grade.parts].map((graded) => [formatScore(graded), scoreClass(graded)]);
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

test('a total or a part without a score has a neutral colour', () => {
  for (const id of ['waiting', 'begun']) expect(shown(id)).toEqual(Array(4).fill(['…', 'open']));
  expect(shown('unlucky')).toEqual([
    ['?', 'open'],
    ['3', 'all'],
    ['?', 'open'],
    ['3', 'all'],
  ]);
});
