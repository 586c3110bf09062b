import { cp, mkdtempDisposable } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { recordOfRun } from '../../prepare/recorded-node.ts';
import { runOf } from '../../results/serve/stored-runs.ts';
import { migrateCaseResults } from './results.ts';
import { recheckRun } from '../../cli/testdata/recheck-run.ts';

const runs = join(import.meta.dirname, 'testdata/7d7b012/runs');

test('results without a headline and a list of skipped checks are served with both', async () => {
  expect(await runOf(runs, 'sim-stale-read')).toHaveProperty(
    'state.results',
    expect.objectContaining({
      headline: expect.stringMatching(/^linearizable: \w/),
      skipped: expect.arrayContaining([expect.objectContaining({ name: 'membership', remedy: '' })]),
    }),
  );
});

test('a run of the command sim is repeated with replay, and keeps its mutant when it is checked', async () => {
  await using copy = await mkdtempDisposable(join(tmpdir(), 'raft-lab-results-'));
  await cp(join(runs, 'sim-lost-update'), copy.path, { recursive: true });
  const before = await recordOfRun(copy.path);
  expect(before).toMatchObject({ node: { kind: 'reference', mutant: 'early-ack' } });
  expect((await recheckRun(copy.path)).replay).toMatch(/ replay \S+ --mutant early-ack$/);
  expect(await recordOfRun(copy.path)).toEqual(before);
});

test('failed test cases are findings of their own only in a file that has no findings', () => {
  const answers = [
    { name: 'a', outcome: 'kept' },
    { name: 'b', outcome: 'broken' },
    { name: 'c', outcome: 'broken', isAdvice: true },
  ];
  expect(migrateCaseResults({ answers })).toEqual({ answers, findings: [{ evidence: 'b', others: [] }] });
  expect(migrateCaseResults({ answers, findings: [] })).toEqual({ answers, findings: [] });
});
