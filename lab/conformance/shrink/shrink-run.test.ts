import { expect, test } from '@jest/globals';
import type { CheckName } from '../harness/outcome.ts';
import { createReproducer } from '../reproducer/reproducer.ts';
import { labelled } from './shrink-run.ts';

const reproducerOf = (mistake: CheckName) =>
  createReproducer({
    mistake,
    seen: 'seen',
    voters: 3,
    snapshotEntries: 8,
    steps: [{ do: 'restart' }],
    node: undefined,
  });

test.each<[main: CheckName, found: CheckName]>([
  ['elected-by-quorum', 'elected-by-quorum'],
  ['one-leader-a-term', 'one-vote-a-term'],
  ['commits-own-term', 'answers'],
  ['leader-serves', 'voters-campaign'],
])('a run that violated %s is reproduced by %s without a note', (main, found) => {
  expect(labelled(reproducerOf(found), { observed: [main, found] })).toEqual(reproducerOf(found));
});

test('a reproducer of an unrelated violation names both rules', () => {
  const observed = ['elected-by-quorum', 'log-remembered'] as const;
  const { seen } = labelled(reproducerOf('log-remembered'), { observed });
  expect(seen).toMatch(/log-remembered.*elected-by-quorum/);
});

test('a reproducer of a rule that is only a possible cause names that rule', () => {
  const { seen } = labelled(reproducerOf('installs-news'), { observed: ['answers'] });
  expect(seen).toMatch(/^seen .*installs-news/);
});
