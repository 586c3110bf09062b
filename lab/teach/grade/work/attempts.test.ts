import { expect, test } from '@jest/globals';
import { undecided } from '../testdata/small-class.ts';
import { progressAfter } from './attempts.ts';

test.each([
  [['node', 'node', 'lab'], 'node'],
  [['lab', 'node', 'node'], 'node'],
  [['lab', 'lab', 'node'], 'lab'],
  [['node', 'lab', 'lab'], 'lab'],
] as const)('inconclusive attempts caused by %j are attributed to the %s, in any order', (causes, cause) => {
  const attempts = causes.map((one) => ({ outcome: undecided(one), ms: 1, widening: 1 }));
  expect(progressAfter(attempts)).toMatchObject({ settled: true, outcome: { cause } });
});
