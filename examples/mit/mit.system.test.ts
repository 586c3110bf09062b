/**
 * Tests the sample solution for MIT's course with each year's skeleton code, and checks that the lab reports
 * each injected bug.
 */
import { join } from 'node:path';
import { describe, expect, test } from '@jest/globals';
import { bugs } from './bugs.ts';
import { skeletonYears, writeSolution } from './write-solution.ts';
import {
  directory,
  testWithGo,
  runSuite,
  testSkeleton,
  type BugName,
  foundByRun,
} from '../testing/mit-tests.ts';

for (const year of skeletonYears.slice(-1)) testSkeleton(year, ['--only', '7'], 10);

/** For each bug, the conformance test case that fails and the rule that it reports. */
const foundBySuite: Partial<Record<BugName, readonly [testCase: string, rule: string, exitCode?: number]>> = {
  'vote-not-saved': ['vote-survives-restart', 'votes-remembered'],
  'acknowledges-own-log': ['acknowledges-what-came', 'acknowledges-the-leaders'],
  'late-append-cuts': ['late-append-deletes-nothing', 'truncates-conflicts-only'],
  'snapshot-deletes-what-follows': ['entries-behind-snapshot-stay', 'truncates-conflicts-only'],
  'catches-up-with-next-write': ['lagging-follower-brought-back', 'snapshot-sent', 2],
  'snapshot-is-a-number': ['snapshot-brings-state', 'snapshots-are-whole'],
};

test('every bug has a test', () => {
  expect(Object.keys({ ...foundBySuite, ...foundByRun }).toSorted()).toEqual(Object.keys(bugs).toSorted());
});

describe.each(Object.entries(foundBySuite))('%s', (name, [testCase, rule, code = 1]) => {
  testWithGo('is reported by the conformance tests', async () => {
    const folder = await writeSolution(join(directory, name), { bug: name as BugName });
    expect(await runSuite(folder, '--only', testCase)).toMatchObject({
      code,
      results: [{ outcome: 'broken', rule }],
    });
  });
});
