import { expect, test } from '@jest/globals';
import { RunBuilder } from '../../testdata/run-builder.ts';
import { outdatedLists } from './listed-configuration.ts';

const [old, now] = [
  ['n1', 'n2', 'n3'],
  ['n1', 'n2'],
];

test.each([
  ['keeps the old list', [20, 30, 40], old, 'ok', 1],
  ['updates its list late', [20, 30, 40], now, 'ok', 0],
  ['is behind', [5, 6, 7], old, 'ok', 0],
  ['is ahead of what the leader has shown', [60, 70, 80], old, 'ok', 0],
  ['keeps the old list after a change of unknown outcome', [20, 30, 40], old, 'info', 0],
] as const)('a follower that %s', (_, applied, lastList, outcome, violations) => {
  const run = new RunBuilder()
    .allUp(1)
    .change(10, 20, { from: old, to: now, outcome })
    .status(100, 'n1', { role: 'leader', voters: now, appliedIndex: 10 })
    .status(9_000, 'n1', { role: 'leader', voters: now, appliedIndex: 50 });
  for (const [at, appliedIndex] of applied.entries())
    run.status(2_000 * (at + 1), 'n2', { voters: at === 2 ? lastList : old, appliedIndex });
  expect(outdatedLists(run.build()).findings).toHaveLength(violations);
});
