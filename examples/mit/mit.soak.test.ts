/** Every year's skeleton, and every quirk and bug of the sample solution, in real time. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect } from '@jest/globals';
import { skeletonYears, writeSolution } from './write-solution.ts';
import {
  directory,
  testWithGo,
  raftLab,
  runUntil,
  runSuite,
  testSkeleton,
  type BugName,
  describeBugs,
  foundBySuite,
  foundByRun,
} from '../__tests__/testing/mit-tests.ts';

// The skeletons differ in how they persist state and deliver snapshots, so only the latest runs all test cases.
for (const year of skeletonYears)
  if (year === skeletonYears.at(-1)) testSkeleton(year, [], 95);
  else testSkeleton(year, ['--only', '7'], 10);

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

describe.each(Object.entries(foundByRun))('%s', (name, [faults, code, evidence]) => {
  testWithGo('is reported by a run', async () => {
    const folder = await writeSolution(join(directory, name), { bug: name as BugName });
    const { stdout, out } = await runUntil(code, '--course', folder, '--nemesis', faults, '--time', '20');
    expect(stdout + readFileSync(join(out, 'latest/results.json'), 'utf8')).toMatch(evidence);
  });
});

testWithGo('applying entries twice is only a note in a year whose tester ignores it', async () => {
  const folder = await writeSolution(join(directory, 'twice-in-2021'), {
    year: 2021,
    bug: 'applies-twice',
  });
  const exit = await runUntil(0, '--course', folder, '--nemesis', 'snapshot', '--time', '5');
  expect(exit).toMatchObject({ code: 0, stdout: expect.stringMatching(/applyCh\s+delivered\s+entry/) });
});

describeBugs(Object.keys(foundBySuite));
