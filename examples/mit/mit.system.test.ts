/**
 * Tests the sample solution for MIT's course with the latest skeleton code, and checks that the lab reports
 * a bug. The soak test has the other years and bugs.
 */
import { expect, test } from '@jest/globals';
import { bugs } from './bugs.ts';
import { skeletonYears } from './write-solution.ts';
import { testSkeleton, describeBugs, foundBySuite, foundByRun } from '../__tests__/testing/mit-tests.ts';

for (const year of skeletonYears.slice(-1)) testSkeleton(year, ['--only', '7'], 10);

test('every bug has a test', () => {
  expect(Object.keys({ ...foundBySuite, ...foundByRun }).toSorted()).toEqual(Object.keys(bugs).toSorted());
});

describeBugs(['snapshot-is-a-number']);
