import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, test } from '@jest/globals';
import { skippedCheck } from '../../check/check-result.ts';
import { nodeSpec } from '../../cluster/node-spec.ts';
import { readNodeRecord } from '../../results/run-store/node-record.ts';
import { countExpected, exitCodeOf, skippedChecks, type StageResult } from '../result.ts';
import type { StageContext } from '../stage.ts';
import { buildTestbed } from '../../prepare/build-testbed.ts';
import { searchStage } from './search-stage.ts';
import { addRun, concludeSearch, emptyTally, type SearchEvidence } from './tally.ts';

const out = mkdtempSync(join(tmpdir(), 'raft-lab-search-'));
afterAll(() => rmSync(out, { recursive: true }));
const context: StageContext = { out, signal: new AbortController().signal };

describe('inconclusive runs', () => {
  const resultOf = (...doubts: (string | undefined)[]): StageResult<SearchEvidence> =>
    concludeSearch(
      doubts.reduce(
        (tally, doubt, seed) => addRun(tally, { seed, doubt, examined: { operations: 5 }, expected: [] }),
        emptyTally,
      ),
    );

  test('alone are no pass', () => {
    expect([resultOf(), resultOf('overloaded')].map(exitCodeOf)).toEqual([3, 3]);
  });

  test('are listed as not tested, and add nothing to what was examined', () => {
    const result = resultOf(undefined, 'overloaded');
    expect(result.evidence).toMatchObject({ passed: 1, examined: { operations: 5 } });
    expect(skippedChecks(result)).toMatchObject([{ reason: expect.stringContaining('seed 1: overloaded') }]);
  });
});

test('the reference node is searched in virtual time, and an interrupted search is no pass', async () => {
  const node = await buildTestbed(nodeSpec({}), {});
  const result = await searchStage(node, context, { ms: 0 });
  expect([exitCodeOf(result), result.evidence.examined]).toEqual([0, { simulatedRuns: 1 }]);
  await expect(searchStage(node, { out, signal: AbortSignal.abort() }, {})).rejects.toMatchObject({
    code: 'interrupted',
  });
});

test('a search lists what all of its runs have left out', () => {
  const skip = (name: string) => skippedCheck(name, 'feature', { reason: 'opaque', remedy: 'Decode it.' });
  const runs = [
    { topics: ['crashes', 'snapshot installs (not observed)'], properties: ['messages', 'budget'].map(skip) },
    { topics: ['snapshot installs'], properties: [skip('messages')] },
  ];
  const result = concludeSearch(
    runs.reduce(
      (tally, gaps, seed) => addRun(tally, { seed, doubt: undefined, examined: {}, expected: [], gaps }),
      emptyTally,
    ),
  );
  expect(result.untested?.topics).toEqual(['snapshot installs (not observed)']);
  expect(skippedChecks(result).map(({ name }) => name)).toEqual(['seeds/messages']);
});

test('a simulated search says what it has not tested', async () => {
  const result = await searchStage(await buildTestbed(nodeSpec({}), {}), context, { ms: 0 });
  expect(result.untested?.topics).toContain('damaged files');
});

test('a failed seed is stored with its node, and is still reported if the failure is expected', async () => {
  const node = { kind: 'reference', mutant: 'commits-what-anyone-holds' } as const;
  const options = { ms: Infinity, seeds: 20, workers: 1, shrink: false };
  const built = await buildTestbed(nodeSpec({ mutant: node.mutant }), {});
  const failed = await searchStage(built, context, options);
  expect(exitCodeOf(failed)).toBe(1);
  expect(await readNodeRecord(join(out, 'latest'))).toMatchObject({ node, simulated: {} });
  const expected = { file: 'known.yaml', entries: [], isUpdating: true };

  const accepted = await searchStage(built, { ...context, expected }, { firstSeed: failed.seed, ms: 0 });
  expect(accepted.comparison?.expected[0]?.seen).toContain(`seed ${failed.seed}:`);
  expect(countExpected(accepted)).toBeGreaterThan(0);
});
