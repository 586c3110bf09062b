import { test } from '@jest/globals';
import { expectGolden } from '../../support/testing/golden.ts';
import { scenarioLines } from './scenario-table.ts';

test('counts the scenarios that reached their state, and names the others', () => {
  const outcomes = [
    { name: 'joined/kill', outcome: 'reached' },
    { name: 'joined/pause', outcome: 'missed', at: 'line 4 (add a)', reason: 'there is no leader' },
    { name: 'elected/kill', outcome: 'reached' },
    { name: 'diverged/kill', outcome: 'unconfirmed', reason: 'the status has no lastLogIndex' },
    { name: 'elections/one', outcome: 'skipped', reason: 'the messages are not captured' },
    { name: 'elections/two', outcome: 'skipped', reason: 'the messages are not captured' },
  ] as const;
  const lines = scenarioLines(
    outcomes.map((each) => ({ ...each, isCore: true })),
    80,
  );
  expectGolden(`${lines.join('\n')}\n`, new URL('testdata/scenario-table.golden.txt', import.meta.url));
});
