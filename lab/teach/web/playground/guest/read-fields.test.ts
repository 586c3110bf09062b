import { expect, test } from '@jest/globals';
import type { Fields } from '../../../../formats/recording/recording.ts';
import { DeadlineFinder, logIn } from './read-fields.ts';

const log = [1, 2].map((term) => ({ term, command: null }));

test.each<[string, Fields, typeof log | undefined]>([
  ['any name', { history: log, peers: ['n2', 'n3'] }, log],
  ['a sentinel', { history: [{ term: 0 }, ...log] }, log],
  ['an object around it', { store: { items: log } }, log],
  ['another length than in the status', { log: [...log, ...log] }, undefined],
  [
    'another shape',
    {
      log: [
        { term: 1, data: 1 },
        { term: 1, data: 2 },
      ],
    },
    undefined,
  ],
  ['a rival', { log, other: log.toReversed() }, undefined],
])('a log with %s', (_, fields, expected) => {
  expect(logIn(fields, 2)).toEqual(expected);
});

test('a duration, a heartbeat and a number that is only sometimes in range are no election deadline', () => {
  const finder = new DeadlineFinder([400, 800]);
  expect(finder.see({ duration: 600, beat: 0, count: 1, due: 0 }, 50)).toBeUndefined();
  expect(finder.see({ duration: 600, beat: 1_100, count: 1_500, due: 1_600 }, 1_000)).toBe(1_600);
  expect(finder.see({ duration: 600, beat: 1_100, count: 1_500, due: 1_600 }, 1_590)).toBe(1_600);
});
