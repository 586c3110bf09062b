import { expect, test } from '@jest/globals';
import { describeSurvived, survivedIn } from './survived.ts';
import { RunBuilder } from './testdata/run-builder.ts';

test.each([
  [{}, { snapshotIndex: 500 }, 0, 'snapshot installs not observed'],
  [{}, { snapshotsInstalled: 2 }, 0, '2 snapshot installs'],
  [{ logsInstalls: true }, {}, 0, '0 snapshot installs'],
  [{ logsInstalls: true }, { snapshotsInstalled: 1 }, 1, '1 snapshot install'],
  [{ logsInstalls: true }, {}, 1, '1 snapshot install'],
])('a store with %j, the status %j and %d lines: %s', (setup, fields, lines, expected) => {
  const status = { id: 'n1', leader: null, features: [], ...fields };
  const run = new RunBuilder()
    .observe(0, { f: 'setup', value: { hasAdapter: true, declares: [], ...setup } })
    .observe(1, { f: 'partial-status', node: 'n1', value: { life: 1, asked: 0, status } });
  if (lines > 0) run.observe(2, { f: 'snapshot-install', node: 'n1', value: {} });
  expect(describeSurvived(survivedIn(run.build())).split(', ').at(-1)).toBe(expected);
});

test('counts each node that a fault hit, and no fault that was skipped', () => {
  const isolate = { kind: 'partition', shape: 'isolate', target: 'leader', cut: 'close' } as const;
  const facts = new RunBuilder()
    .step(100, 200, 'a', isolate, { nodes: ['n1'] })
    .stage(300, 'b', 'skipped', isolate, { reason: 'there is no leader' })
    .step(400, 500, 'c', { kind: 'kill', target: 'all' }, { nodes: ['n1', 'n2', 'n3'] })
    .step(600, 700, 'd', { kind: 'power-cut', target: 'n2' }, { nodes: ['n2'] })
    .build();
  expect(describeSurvived(survivedIn(facts))).toBe(
    '1 partition, 3 crashes, 1 power cut, 0 elections, 0 membership changes, 0 snapshot installs',
  );
});
