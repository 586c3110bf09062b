/** Tests the sample solution for MIT's course in real time, with each year's skeleton, its quirks and its bugs. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test, describe } from '@jest/globals';
import { bugs } from './bugs.ts';
import { skeletonYears, writeSolution } from './write-solution.ts';
import {
  testSkeleton,
  describeBugs,
  foundBySuite,
  foundByRun,
  directory,
  testWithGo,
  raftLab,
  runUntil,
  runSuite,
  type BugName,
} from '../__tests__/testing/mit-tests.ts';
import { sampled, runsAll } from '../../lab/support/testing/sampled.ts';

// The skeletons differ in how they persist state and deliver snapshots, so only the latest needs all test cases.
const latest = skeletonYears.at(-1);
for (const year of sampled(skeletonYears, (each) => each === latest))
  if (year === latest && runsAll) testSkeleton(year, [], 95);
  else testSkeleton(year, ['--only', '7'], 10);

test('every bug has a test', () => {
  expect(Object.keys({ ...foundBySuite, ...foundByRun }).toSorted()).toEqual(Object.keys(bugs).toSorted());
});

describeBugs(sampled(Object.keys(foundBySuite), (name) => name === 'snapshot-is-a-number'));

describe('a correct solution', () => {
  testWithGo('with unusual fields and files passes without hints', async () => {
    const folder = await writeSolution(join(directory, 'unusual'), { quirk: 'unusual' });
    for (const name of ['snapshot-brings-state', 'one-vote', 'acknowledges-what-came'])
      expect(await runSuite(folder, '--only', name)).toMatchObject({
        code: 0,
        results: [{ outcome: 'kept' }],
      });
  });

  testWithGo('with its own conventions and Persister method passes', async () => {
    const folder = await writeSolution(join(directory, 'conventions'), { quirk: 'own-conventions' });
    for (const name of ['log-survives-restart', 'followers-at-snapshot-end-go-on'])
      expect(await runSuite(folder, '--only', name)).toMatchObject({
        code: 0,
        results: [{ outcome: 'kept' }],
      });
  });

  testWithGo('with an unknown field skips only the test cases that need it', async () => {
    const folder = await writeSolution(join(directory, 'checksum'), { quirk: 'snapshot-with-checksum' });
    const { code, results } = await runSuite(folder, '--only', '7');
    expect(code).toBe(0);
    expect(results).toContainEqual(expect.objectContaining({ outcome: 'kept' }));
    expect(results).toContainEqual(expect.objectContaining({ skipCause: 'unmapped' }));
  });

  testWithGo('whose messages cannot be mapped earns its points in cluster runs', async () => {
    const folder = await writeSolution(join(directory, 'unreadable'), { quirk: 'unreadable' });
    expect((await raftLab('verify', '--course', folder, '--only', 'one-vote')).stderr).toMatch(
      /^\s*AppendEntriesArgs\.Epoch: TODO # term,/m,
    );
    expect(await raftLab('verify', '--course', folder, '--part', '3A')).toMatchObject({ code: 0 });
  });
});

describe.each(sampled(Object.entries(foundByRun), ([name]) => name === 'applies-twice'))(
  '%s',
  (name, [faults, code, evidence]) => {
    testWithGo('is reported by a run', async () => {
      const folder = await writeSolution(join(directory, name), { bug: name as BugName });
      const { stdout, out } = await runUntil(code, '--course', folder, '--nemesis', faults, '--time', '20');
      expect(stdout + readFileSync(join(out, 'latest/results.json'), 'utf8')).toMatch(evidence);
    });
  },
);

testWithGo('applying entries twice is only a note in a year whose tester ignores it', async () => {
  const folder = await writeSolution(join(directory, 'twice-in-2021'), {
    year: 2021,
    bug: 'applies-twice',
  });
  const exit = await runUntil(0, '--course', folder, '--nemesis', 'snapshot', '--time', '5');
  expect(exit).toMatchObject({ code: 0, stdout: expect.stringMatching(/applyCh\s+delivered\s+entry/) });
});
