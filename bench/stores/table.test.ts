import { expect, test } from '@jest/globals';
import { readFigures } from './figures.ts';
import { formatTable, hasPassed, type StoreResult } from './table.ts';

function resultOf(exitCode: number | null, json: object | undefined, summary = ''): StoreResult {
  const figures = readFigures(json === undefined ? '' : JSON.stringify(json), summary);
  return { store: 'kv', release: 'kv 1', exitCode, ms: 200_000, peakMiB: 512, ...figures };
}

/** The cells after the store and its release. */
function cellsOf(result: StoreResult): string[] {
  const [, , row = ''] = formatTable([result]).split('\n');
  return row
    .split('|')
    .slice(3, -1)
    .map((cell) => cell.trim());
}

test('a row has the work, and the sums over all stages', () => {
  const work = { scenarios: { planned: 35, ran: 34 }, episodes: 7, clusters: 4, setupMs: 9_000 };
  const json = {
    stages: [
      { name: 'api', expectedFailures: 1 },
      { name: 'simulation', summary: '41 episodes passed', work },
    ],
  };
  const summary = [
    'The episodes ran 9 operations, and survived 2 partitions, 3 membership changes, 1 snapshot install.',
    'Not tested: 5 membership changes in a row.',
    'The cluster survived 0 partitions, 1 membership change, 0 snapshot installs.',
  ].join('\n');
  const expected = ['pass, 1 expected', '34 of 35', '7', '4', '1', '200 s', '512'];
  expect(cellsOf(resultOf(0, json, summary))).toEqual(expected);
});

test('a figure that the lab does not report is unknown, not zero', () => {
  const json = { stages: [{ name: 'simulation', summary: '1 episode passed' }] };
  const summary = 'The cluster survived 1 partition, 0 membership changes, snapshot installs not observed.';
  expect(cellsOf(resultOf(3, json, summary))).toEqual(['inconclusive', '-', '1', '0', '-', '200 s', '512']);
});

test.each([
  ['not run', { store: 'kv', notRun: 'Install it.' }],
  ['no verdict (exit code 0)', resultOf(0, undefined)],
  ['no verdict (exit code 1)', resultOf(1, undefined)],
  ['set-up error', resultOf(64, undefined)],
  ['killed', resultOf(null, undefined)],
])('"%s" is no pass', (verdict, result) => {
  expect([cellsOf(result)[0], hasPassed(result)]).toEqual([verdict, false]);
});
